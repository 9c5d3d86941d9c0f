# Configuration of an aggregator, which posts finality proofs to the light client contract on Ethereum. Start it with:
#   espresso aggregator run --config aggregator.yaml
# Relative paths are resolved from this file's directory. The file contains no secrets. An unknown key is an error.
#
# Stopping an aggregator does not affect safety. The chain continues, and anyone else can post its checkpoints.

# The directory of the transaction journal. Do not delete it, because a pending transaction could then be paid twice.
# It also holds the results of comparing stake tables with EigenLayer.
data_dir: data/aggregator

# The deployment file with the network's contract addresses. See deployments/.
deployment: deployments/devnet.json

# Ethereum JSON-RPC endpoints. They must agree on finalized blocks. Transactions are sent to all of them.
l1_rpc:
  - http://127.0.0.1:8545

# The REST APIs of operators. One reachable operator is enough, because every response is verified against the stake
# table.
operators:
  - http://127.0.0.1:8770

# The Ethereum account that pays for transactions. It needs ETH but no permissions. Do not use it for anything else.
account:
  # The account's keystore, in geth's V3 format.
  keystore: keys/aggregator.json
  # The file with the keystore's password.
  password_file: keys/aggregator.password
  # The URL of a web3signer that holds the key, instead of keystore and password_file.
  web3signer: ""
  # The address that web3signer signs for.
  address: ""
  # The ID, alias or ARN of a key in AWS KMS, instead of keystore or web3signer. Credentials come from the AWS
  # environment variables and profiles.
  kms_key: ""
  # The number of L1 blocks after its receipt before a checkpoint counts as posted.
  confirmations: 2
  # The number of L1 blocks after which a pending transaction is replaced with fees that are at least 10% higher.
  bump_after_blocks: 3
  # The maximum cost of one checkpoint (gas times fee cap), in gwei. The sample is 0.01 ETH. If the cost is higher, the
  # aggregator waits for lower fees. An epoch root can cost ten times as much, because no later block can be posted
  # without it.
  max_cost_gwei: 10000000
  # The interval at which pending transactions are checked.
  poll: 1s
  # A private transaction endpoint that accepts eth_sendRawTransaction. Checkpoints are not secret, so this is usually
  # empty.
  private_relay: ""
  # The number of L1 blocks after which a transaction that was sent to private_relay is also sent publicly.
  public_after_blocks: 4

# A checkpoint is posted if there is a new block and either limit is reached. A newer checkpoint replaces a pending one.
every:
  # The number of sequencer blocks between checkpoints.
  blocks: 300
  # The time between checkpoints.
  time: 60s

# These keys delay checkpoints while gas is expensive. Epoch roots are never delayed.
freshness:
  # The amount that one interval (every.time) of freshness is worth, in gwei. After waiting for k intervals, a
  # checkpoint can cost k times this amount. 0 accepts any price up to account.max_cost_gwei.
  gwei: 0
  # The maximum time for which a checkpoint is delayed.
  longest: 10m

# Several aggregators can take turns, in a pseudorandom order for each round. Give all of them the same peers and every
# sections.
peers:
  # The Ethereum addresses of the aggregators that take turns.
  accounts: []
  # The time that an aggregator has to post before the next one does. Use at least one L1 block time. 0 selects one
  # fifth of every.time.
  turn: 12s

# A contract that reimburses useful checkpoints. See docs/services/checkpoint-fund.md.
fund:
  # The fund's address, on the chain that this aggregator posts to. Leave it empty to post directly.
  address: ""
  # Whether to post as often as the every section requires. If false, a checkpoint also waits for the fund's interval,
  # so that the fund reimburses each one. It does not wait if the light client is three intervals behind.
  post_unpaid: false

# These keys make the aggregator post to a light client on a second chain instead of Ethereum. The account then pays on
# that chain, and l1_rpc is only used to read the network's genesis. See docs/rollups/second-chain.md.
remote:
  # The second chain's JSON-RPC endpoints. Transactions are sent to all of them.
  rpc: []
  # The address of the light client, as printed by `espresso remote deploy`.
  light_client: ""

# The interval at which the operators and Ethereum are polled.
poll: 2s

# The timeout for each request.
timeout: 5s

# The address of a light client that the network has replaced, to keep it current for the contracts that still read it
# (docs/admin/replacing.md). Leave it empty to post to the network's current light client and to follow a replacement.
light_client: ""

# The address of /healthz, /stats and /metrics. Leave it empty to disable them.
listen: 127.0.0.1:8780

# The log level: debug, info, warn or error.
log_level: info
