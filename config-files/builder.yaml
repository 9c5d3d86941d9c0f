# Configuration of a builder, which pays leaders to include transactions and bundles (docs/markets/builders.md).
# Start it with:
#   espresso builder run --config builder.yaml
# Relative paths are resolved from this file's directory. The file contains no secrets. An unknown key is an error.
#
# Leaders do not need to trust a builder. If it is slow or offline, they propose their own payloads.

# The URL that operators use for this builder. It must match their configuration exactly, because they sign it when they
# authenticate. If it is empty, it is http:// followed by the listen address.
url: ""

# The address of the builder's API. Put a TLS proxy in front of it before you make it public.
listen: 127.0.0.1:8800

# The deployment file with the network's contract addresses. See deployments/.
deployment: deployments/devnet.json

# Ethereum JSON-RPC endpoints, from which the builder reads the stake table that determines the leaders.
l1_rpc:
  - http://127.0.0.1:8545

# The REST APIs of operators. They provide the decided blocks and the stake tables of later epochs, which are checked
# against Ethereum.
operators:
  - http://127.0.0.1:8770

# The Ethereum account that signs offers and vouchers, and receives the bids. Its deposits pay the leaders: see
# `espresso vouchers deposit` for bundles with a bid, and `espresso builder escrow deposit` for whole payloads.
account:
  # The account's keystore, in geth's V3 format.
  keystore: keys/builder.json
  # The file with the keystore's password.
  password_file: keys/builder.password

# Bundles with a bid. Submitters pay this builder for them, and it pays leaders for the space that they take.
bids:
  # The directory in which vouchers are stored, such as vouchers. Back it up, because a voucher that is lost before it
  # is redeemed is lost income. If it is empty, the builder accepts no bids.
  voucher_dir: ""
  # The most that the builder pays leaders in advance of redeemed bids, in gwei. Dishonest submitters and leaders can
  # make it lose this amount (docs/markets/builders.md#the-loss-limit). The default is 0.1 ETH.
  max_loss_gwei: 100000000
  # The percentage of each bid that the builder keeps. It offers the rest to the leader.
  margin_percent: 10
  # Whether to download the data of the pending transactions that leaders list, and show it at /v1/pending. This takes
  # one more round trip, which counts against the leader's timeout.
  fetch_pending: false

# The fee that this builder offers a leader for a whole payload, which consists of the submissions without a bid.
price:
  # The fixed part of the fee, in gwei.
  base_gwei: 1000
  # The additional fee for each KiB of the payload, in gwei.
  per_kib_gwei: 10

# Limits on payloads and pending transactions.
payload:
  # The maximum size of a payload, in bytes.
  max_bytes: 4194304
  # The maximum total size of pending transactions, in bytes.
  mempool_bytes: 268435456
  # The maximum size of a transaction, in bytes.
  max_transaction: 1048576
  # The maximum number of pending bundles.
  max_bundles: 4096

# The log level: trace, debug, info, warn or error.
log_level: info
