package main

const podHelp = `An EigenPod is a contract that you own and that your validators use as their withdrawal address.
EigenLayer counts the ETH of those validators as your stake.

  1. pod create      Create the pod. The deposit tool needs its address as the withdrawal address.
  2. pod stake       Send the deposits from the deposit tool's file.
  3. pod verify      Prove the validators to the pod, once the beacon chain has activated them.
  4. register --strategy 0xbeaC0eeEeeeeEEeEeEEEEeeEEeEeeeEeeEEBEaC0     Join this AVS with that stake.

If a validator's 0x01 or 0x02 credentials already point to the pod, start with step 3. A validator
with a different withdrawal address cannot be restaked, because that address cannot be changed.

Run pod checkpoint about once a month to update your stake with rewards and penalties. To leave, run
pod exit, then pod checkpoint, then pod withdraw.

EigenPods cannot verify the states of Ethereum's Gloas fork, which is active on Sepolia and Hoodi.
There, you cannot restake validators or prove their balances, and ETH that exits is locked in the
pod until EigenLayer upgrades its pods.

--beacon must be a synced beacon node that serves the standard API and the debug API. Proofs need a
whole beacon state, about 280 MB on mainnet. Lodestar can instead prove known validators in a few
kilobytes, if its "proof" API namespace is enabled. Proofs are saved to a file, so a machine without
your key can generate them: run the same command there with --owner instead of a keystore.

Every command is a dry run unless you add --broadcast. If a command is interrupted, run it again to
complete it. See docs/operators/eigenpods.md.`

const podStakeHelp = `Ethereum's deposit contract accepts invalid deposits, and their ETH is lost. This command first
checks that each deposit is signed for this network, withdraws to your pod and has a valid amount,
and that its key has not been used with a different withdrawal address. After sending, it checks
that the beacon chain has queued or credited each deposit.

Generate the file with a deposit tool such as ethstaker-deposit-cli, with the pod's address as the
withdrawal address. Sent deposits are recorded in FILE.sent, and a second run skips them.

To add ETH to validators that already exist, use --top-up. Without it, no ETH is sent to them.

The beacon chain may take days to activate a validator. Then run ` + "`espresso operator pod verify`."

const podVerifyHelp = `Finds all validators that withdraw to the pod, proves those that are active, and prints what the
others are waiting for. Proofs are valid for about 27 hours, or until the next EigenPod checkpoint.
With --beacon, proofs that are no longer valid are replaced.

  espresso operator pod verify --rpc https://… --deployment config-files/deployments/mainnet.json \
      --beacon http://127.0.0.1:5052 --ecdsa-keystore keys/ethereum.json --broadcast`

const podCheckpointHelp = `An EigenPod checkpoint counts the ETH in the pod and proves the balance of each validator.
It cannot be canceled, and no other one can start until it is complete. Most beacon nodes prune the
state that it needs after 13 to 19 minutes, so the proofs are saved to a file immediately. A second
run continues from that file. Without the file, a later run needs an archive beacon node.

If a multisig starts the checkpoint, run this command with --wait before the multisig executes that
transaction. Any account can then send the proofs.`

const podExitHelp = `Requests the exit of validators on behalf of the pod (EIP-7002). Their keys are not needed. With
--amount, it withdraws part of the balance of compounding (0x02) validators instead.

--all selects every restaked validator that is not exiting yet, so the command is safe to repeat. It
downloads a whole beacon state to find them, and sends nothing if one of them cannot exit yet.

The beacon chain silently ignores invalid requests. With --beacon, the command rejects those, and
checks the result after sending. Without --beacon, it can only send a full exit, and cannot tell
whether that had any effect.

Keep a validator running until its exit epoch, or it is penalized. The ETH arrives in the pod at
least a day later. Then run pod checkpoint and pod withdraw. That checkpoint is not possible after
Ethereum's Gloas fork, so the command requires --allow-locked if that fork is active or scheduled.`

const podCompoundHelp = `Changes the withdrawal credentials of restaked validators from 0x01 to 0x02 (EIP-7251). Up to
2,048 ETH then count for each validator instead of 32, and rewards are no longer paid out to the pod
automatically. The change cannot be undone.

A balance above 32 ETH has to pass through the beacon chain's deposit queue. An EigenPod checkpoint
during that time counts it as a loss, so wait until pod status --beacon lists no queued deposit.`

const podConsolidateHelp = `Makes each source validator exit, and moves its balance to the target (EIP-7251).
All of them must withdraw to your pod. The target must be restaked and have compounding credentials
(see pod compound). A source must have been active for 256 epochs, which is about 27 hours.

Keep the sources running until their exit epoch. The balances move at least a day later. Then run
pod checkpoint.`

const podWithdrawHelp = `--amount queues a withdrawal from EigenLayer. That ETH no longer counts as stake, but it can be
slashed until the withdrawal delay has passed (14 days on mainnet). After that, run the command again
without --amount, and the pod pays its owner. The pod can only pay ETH that it holds, so run pod exit
and pod checkpoint first. Without --amount, the command fails if a withdrawal that is due stays unpaid.
If Ethereum's Gloas fork is active or scheduled, queuing more than the pod can pay requires
--allow-locked.`

const podWatchHelp = `If the beacon chain slashes a validator, its operator keeps the same stake until someone proves
the loss to EigenLayer. This command finds such validators among those that back this AVS's
operators, and sends the proofs. Anyone can run it, and one instance is enough for a network. It
pays gas and earns nothing.

Without --broadcast, it checks once and prints what it would do. With --broadcast, it runs until it
is stopped, unless you add --once.`
