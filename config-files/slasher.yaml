# Configuration of a slasher, which collects evidence of slashable offenses and submits it to Ethereum. Start it with:
#   espresso slasher run --config slasher.yaml --broadcast
# Relative paths are resolved from this file's directory. The file contains no secrets. An unknown key is an error.
#
# Anyone can run a slasher, because the contract only checks signatures. docs/services/evidence.md lists the offenses.

# The directory of the evidence store (the file "docket") and the transaction journal. Do not delete it.
data_dir: data/slasher

# The deployment file with the network's contract addresses. See deployments/.
deployment: deployments/devnet.json

# Ethereum JSON-RPC endpoints. They must agree on finalized blocks. Transactions are sent to all of them.
l1_rpc:
  - http://127.0.0.1:8545

# The REST APIs of the operators that are polled for evidence. The more you list, the harder it is to hide a case.
operators:
  - http://127.0.0.1:8770

# The Ethereum account that pays for transactions. It needs ETH but no permissions. Do not use it for anything else.
account:
  # The account's keystore, in geth's V3 format.
  keystore: keys/slasher.json
  # The file with the keystore's password.
  password_file: keys/slasher.password
  # The URL of a web3signer that holds the key, instead of keystore and password_file.
  web3signer: ""
  # The address that web3signer signs for.
  address: ""
  # The ID, alias or ARN of a key in AWS KMS, instead of keystore or web3signer. Credentials come from the AWS
  # environment variables and profiles.
  kms_key: ""
  # The number of L1 blocks after its receipt before a case counts as final.
  confirmations: 2
  # The number of L1 blocks after which a pending transaction is replaced with fees that are at least 10% higher.
  bump_after_blocks: 2
  # The maximum cost of one slashing (gas times fee cap), in gwei. The sample is 0.1 ETH. If the cost is higher, the
  # case waits for lower fees and is never skipped. For multi-operator evidence, the limit applies per operator.
  max_cost_gwei: 100000000
  # The interval at which pending transactions are checked.
  poll: 1s
  # A private transaction endpoint, such as a block builder's, that accepts eth_sendRawTransaction. Evidence is sent
  # there first, so that it stays hidden until it is mined. If this is empty, every transaction is public.
  private_relay: ""
  # The number of L1 blocks after which evidence that private_relay has not included is sent publicly, so that the
  # slashing is not delayed further.
  public_after_blocks: 4

# Whether to send transactions. If this is false, cases are only verified, stored and simulated. The flag --broadcast
# enables sending for one run.
broadcast: false

# Whether to claim the reporter's bounty, which is at most 5% of the slashed amount. This costs one more transaction,
# because the slasher commits to the evidence before it reveals it. If this is false, the evidence is submitted
# immediately.
reward: true

# Disputes about preconfirmations (docs/markets/market.md). They are handled if the deployment file names a marketplace.
marketplace:
  # The lowest cover that the slasher claims for a user, in gwei. It also ignores preconfers whose bond is less than
  # twice this amount. The slasher pays the gas, so raise this if gas is expensive. The sample is 0.0001 ETH.
  min_cover_gwei: 100000
  # The most that the slasher deposits in all its open challenges together, in gwei. One challenge needs the price of
  # about 8 million gas, which is returned after a day. If this is 0, the slasher raises no challenges, but still
  # answers them and reports contradictions. The sample is 0.2 ETH.
  max_stake_gwei: 200000000

# The interval at which the operators and Ethereum are polled.
poll: 2s

# The timeout for each request.
timeout: 5s

# Address of /healthz and /metrics. /healthz returns 503 with the reason if the account cannot pay, Ethereum is
# unreachable, no operator responds, or a false stake table was certified. Leave it empty to serve neither.
listen: 127.0.0.1:8783

# The log level: debug, info, warn or error.
log_level: info
