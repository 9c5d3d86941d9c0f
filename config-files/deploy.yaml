# Configuration of `espresso deploy` on mainnet. See docs/admin/deploying.md. For a private core, use
# deploy-private.yaml. The file contains no secrets. An unknown key is an error.
#   espresso deploy --config deploy.yaml --deployment deployments/mainnet.json --rpc https://… \
#       --ecdsa-keystore keys/deployer.json

# The account that proposes and cancels changes in the timelock. Use a multisig. Anyone can execute a change after the
# delay.
proposer: "0x0000000000000000000000000000000000000000"

# The timelock's delay. It must be longer than the slashable window. 0s means the window plus 25%.
delay: 0s

# The AVS admin, which starts ejections, pays rewards and announces releases. It must differ from the proposer.
steward: "0x0000000000000000000000000000000000000000"

# The strategies of operator set 0, whose slashed stake is burned. Native ETH is only allowed in this set.
strategies:
  - strategy: "0xbeaC0eeEeeeeEEeEeEEEEeeEEeEeeeEeeEEBEaC0" # The address of the strategy.
    weight: "1" # The weight of one whole share of the strategy, in ETH.

# The strategies of operator set 1, which are liquid staking tokens. Slashed stake pays the reporters of offenses. The
# list may be empty. A share of stETH is worth more than 1 stETH, and its value keeps growing. With the weight 1, an
# operator therefore needs more than 32 stETH to join. `espresso deploy` prints a warning with the current value, which
# you can use as the weight (see "Weights and share prices" in docs/admin/deploying.md).
redistributing:
  - strategy: "0x93c4b944D05dfe6df7645A86cd2206016c51564D" # The address of the strategy.
    weight: "1" # The weight of one whole share of the strategy, in ETH.

# The stake weight that an operator needs to join, in ETH.
minimum_stake: "32"

# The maximum number of operators.
capacity: 200

# The fraction of its allocation that an operator loses for one offense. A fork costs the entire allocation.
share: "0.1"

# The number of L1 blocks in which an operator can contest its ejection.
ejection_delay: 7200

# An HTTPS URL that serves a completed copy of metadata/metadata.json without a redirect. It may be empty only on a
# local chain.
metadata_uri: ""

# Whether to also deploy the marketplace for sequencing rights with its default parameters (docs/markets/market.md).
# Versions 0.1.0 and 0.2.0 then reject the deployment file. `espresso marketplace deploy` can also add it later.
marketplace: true

# Whether the light client requires each checkpoint to extend the previous one (docs/admin/deploying.md). The chain then
# starts with protocol 4, so programs of version 0.3.0 and earlier cannot run it. It is false if the key is missing.
strict_checkpoints: true

# Consensus parameters, which can never be changed. For the first three, 0 selects a value that fits the chain's
# slashable window, view_timeout and l1_delay. `espresso deploy` rejects values that cannot work.
chain:
  # The number of blocks in an epoch, from 16 to 16384. 0 selects the longest epoch whose stake table does not expire
  # while it is in use.
  epoch_blocks: 0
  # The number of L1 blocks by which a new stake table may be older than the finalized L1 block.
  root_lag: 0
  # The number of steps of the VDF, which prevents anyone from choosing the order of leaders.
  beacon_steps: 0
  # The minimum total weight of a stake table, in gwei. If a new table has less, the previous table stays in use. Set
  # it to the least stake that you would trust with the chain, because stake loses its weight as soon as its exit is
  # queued, and the remaining operators then make up the whole table.
  min_weight: 1
  # The maximum size of a block's payload, in bytes.
  max_payload: 16777216
  # The number of stake-weighted draws that select the DA committee, from 1 to 1024.
  da_draws: 20
  # The percentage of those draws that must sign an availability certificate, from 51 to 100.
  da_percent: 80
  # The view timeout that operators will use. It must match consensus.view_timeout in operator.yaml.
  view_timeout: 2s
  # The L1 delay that operators will use. It must match consensus.l1_delay in operator.yaml.
  l1_delay: 30s
