# Configuration of an EVM rollup node (docs/rollups/rollup-node.md). Start the node with
#   espresso rollup run --config rollup.yaml
# Relative paths are relative to this file. An unknown key is an error.

# The rollup's genesis file. All nodes of a rollup must use the same one.
genesis: ../my-net/rollup/genesis.json

# Directory for the blocks and the state. If you lose it, the node needs sync_from or an archive node to catch up.
data_dir: rollup-data

# Address for JSON-RPC over HTTP and WebSocket, /healthz and /metrics. The default is 127.0.0.1:8645, which a devnet's
# own rollup node also uses.
listen: 127.0.0.1:8646

# Access to the JSON-RPC endpoint, and its limits. A client is an IPv4 address or an IPv6 /64 network.
rpc:
  # Web pages that may call the endpoint, such as https://app.example.org. "*" allows every page. "localhost" allows
  # pages on the user's own machine, on any port.
  origins: [localhost]
  # Host names that requests may use, such as rpc.example.org. "*" allows every name. IP addresses and localhost are
  # always allowed. If the list is empty, other names are only allowed if `listen` is not a loopback address.
  hosts: []
  # IP addresses or networks of your reverse proxies. For their requests, the client is read from X-Forwarded-For.
  proxies: []
  # Enabled namespaces. If the list is empty, they are eth, net, web3, espresso and sync. If `hosts` and `proxies` are
  # empty too, txpool is also enabled, and so is debug if `listen` is a loopback address.
  namespaces: []
  # Calls per second for each client. Each call in a batch counts.
  rate_per_second: 1000
  # Calls that a client can make at once before the rate applies. It must be at least `batch`.
  burst: 10000
  # Requests in progress for each client, and also its WebSocket connections.
  concurrent: 256
  # Subscriptions and filters for each client.
  subscriptions: 128
  # Maximum size of a request or a WebSocket message, in bytes.
  request_bytes: 5242880
  # Maximum size of a response, in bytes.
  response_bytes: 26214400
  # Maximum number of calls in a batch.
  batch: 1000
  # Maximum number of blocks in a log query. With 0, only `timeout` and `response_bytes` limit the query.
  log_blocks: 0
  # Maximum gas for eth_call, eth_estimateGas and similar methods.
  call_gas: 50000000
  # Maximum execution time of eth_call.
  call_timeout: 5s
  # Maximum time for any request, including a whole batch.
  timeout: 30s

# File with the addresses of the sequencer's contracts (see deployments/).
deployment: deployments/devnet.json

# Ethereum JSON-RPC endpoints (docs/running/ethereum.md). At its first start, the node needs all logs since the rollup's
# genesis.
l1_rpc:
  - http://127.0.0.1:8545

# APIs of operators, full nodes or archive nodes. The node verifies every block, and switches to the next API if one is
# offline, returns invalid data, or has pruned a block.
operators:
  - http://127.0.0.1:8770

# JSON-RPC URLs of other nodes of this rollup. If data_dir is empty, the node downloads the chain from them, and
# verifies it against a state root on Ethereum. If the list is empty, the node derives every block since the genesis.
sync_from: []

# An optional Ethereum account. The node uses it to post the sequencer's checkpoints if none has been posted for half of
# the genesis parameter `silence`, and to sign batches if the genesis lists submitters. Without it, the node has no key.
# account:
#   keystore: keys/rollup.json # The account's keystore, in geth's V3 format.
#   password_file: keys/rollup.password # The file with the keystore's password.
#   web3signer: "" # The URL of a web3signer that holds the key, instead of a keystore.
#   address: "" # The address that web3signer signs for.
#   kms_key: "" # The ID, alias or ARN of a key in AWS KMS, instead of a keystore.
#   confirmations: 2 # The number of L1 blocks after its receipt before a checkpoint counts as posted.
#   bump_after_blocks: 3 # The number of L1 blocks after which a pending transaction is replaced with higher fees.
#   max_cost_gwei: 10000000 # The maximum cost of one checkpoint, in gwei.
#   poll: 1s # The interval at which pending transactions are checked.
#   private_relay: "" # A private transaction endpoint. Checkpoints are not secret, so this is usually empty.
#   public_after_blocks: 4 # The number of L1 blocks after which a private transaction is sent publicly.

# JSON-RPC URL of a submitter's node. Set it if the genesis lists submitters and this node is not one of them.
gateway: ""

# Settings for a rollup that sells sequencing rights (docs/markets/preconfer.md).
preconfirmations:
  # Address of a second JSON-RPC port, on which wallets get receipts before they are final, such as 127.0.0.1:8745. The
  # settings under `rpc` apply to it too. If it is empty, the node only derives final blocks.
  listen: ""
  # The lowest compensation, in gwei, that a preconfirmation must promise to the sender. For a lower one, the receipt
  # only appears when it is final.
  min_cover_gwei: 1
  # Whether the node may connect to a preconfer that announces a loopback or private address. Only enable this on a
  # devnet, because any buyer could otherwise make the node send requests into your network.
  allow_private_urls: false

# One of trace, debug, info, warn and error.
log_level: info

# An optional reserved rate for the node's batches (docs/rollups/reservations.md).
# reservation:
#   operators: [http://127.0.0.1:8770, http://127.0.0.1:8771] # The APIs of the operators to buy from.
#   kb_per_second: 20 # The rate to hold at each of those operators.
#   term: 10m # How far ahead the rate is paid, from 10s to 1h. It is renewed when half of that is left.
#   keystore: keys/reservation.json # The keystore of the account that pays, and that signs the submissions.
#   password_file: keys/reservation.password # The file with the keystore's password.
#   max_price_per_mb_gwei: 1000 # The highest price to accept. `espresso client offers` shows the prices.
#   limit_gwei: 100000000 # The most to ever pay all operators together. With 0, only free rates are used.
