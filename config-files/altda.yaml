# An alt-DA server for an OP Stack chain (docs/rollups/op-stack.md). Start it with
#   espresso altda --config altda.yaml
# Relative paths are relative to this file. An unknown key is an error.

# The address for op-batcher and op-node, /healthz and /metrics. The server has no authentication, so keep it on a
# private network.
listen: 127.0.0.1:3100

# The namespace in which inputs are stored. Choose a positive number, such as your chain id.
namespace: 901

# Reject POST /put. Use this if the server is only for op-node. namespace is then optional.
read_only: false

# Store each input of at least 16 KiB in a blob, which does not use the capacity of blocks. Set keep.blobs on your full
# node first. If the operators reject a blob, the server uses an ordinary transaction. It reads both kinds of
# commitment, whatever this setting is.
blobs: false

# The REST APIs of operators or full nodes. None of them is trusted, and the server uses the next one if one fails.
# Operators prune old data, so include a full node that keeps your namespace. The server warns if there is none.
operators:
  - http://127.0.0.1:8770

# The deployment file with the sequencer's contract addresses. See deployments/.
deployment: deployments/devnet.json

# Ethereum JSON-RPC endpoints, from which the server reads the genesis stake table.
l1_rpc:
  - http://127.0.0.1:8545

# A file with the genesis stake table, as printed by `espresso client table`. If you set it, remove deployment and
# l1_rpc.
# stake_table: genesis-table.json

# The directory in which the genesis stake table and the payments for a reservation are saved.
data_dir: altda-data

# The maximum size of an input, in bytes. Operators have their own limit, which is max_transaction_bytes in
# /v0/availability/limits. op-node drops frames of more than 1000000 bytes, so op-batcher needs no higher value.
max_input_bytes: 1048572

# The number of concurrent puts, and separately of concurrent gets, of one client. All clients together may have
# twice as many. Further requests get status 429.
max_requests: 16

# The time limit for one request. It is divided equally among the operators, so allow at least 10 seconds for each.
timeout: 1m

# The log level: trace, debug, info, warn or error.
log_level: info

# An optional reserved rate for the inputs (docs/rollups/reservations.md).
# reservation:
#   operators: [http://127.0.0.1:8770, http://127.0.0.1:8771] # The APIs of the operators to buy from.
#   kb_per_second: 20 # The rate to hold at each of those operators.
#   term: 10m # How far ahead the rate is paid, from 10s to 1h. It is renewed when half of that is left.
#   keystore: keys/reservation.json # The keystore of the account that pays, and that signs the submissions.
#   password_file: keys/reservation.password # The file with the keystore's password.
#   max_price_per_mb_gwei: 1000 # The highest price to accept. `espresso client offers` shows the prices.
#   limit_gwei: 100000000 # The most to ever pay all operators together. With 0, only free rates are used.
