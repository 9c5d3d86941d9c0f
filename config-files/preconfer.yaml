# Configuration of a preconfer, which buys sequencing rights and signs preconfirmations (docs/markets/preconfer.md).
# Start it with
#   espresso preconfer run --config preconfer.yaml
# Relative paths are relative to this file. An unknown key is an error.

# Node configurations of the rollups that the preconfer serves, in the format of rollup.yaml. The preconfer runs these
# nodes itself, so they need their own data_dir and ports. List only one of several partner rollups. The preconfer uses
# the deployment file and the Ethereum endpoints of the first entry.
rollups:
  - rollup.yaml

# Directory for the transaction journal, the vouchers, and the record of signed rounds and lost covers.
data_dir: preconfer-data

# The Ethereum account that owns the bond, bids, and signs. No other preconfer may use it.
account:
  keystore: keys/preconfer.json # The account's keystore, in geth's V3 format.
  password_file: keys/preconfer.password # The file with the keystore's password.
  web3signer: "" # Must be empty, because the preconfer signs with a local key.
  address: "" # Only used with a remote signer, so it must be empty too.
  kms_key: "" # Must be empty, for the same reason.
  confirmations: 2 # The number of L1 blocks after its receipt before a transaction counts as executed.
  bump_after_blocks: 3 # The number of L1 blocks after which a pending transaction is replaced with higher fees.
  max_cost_gwei: 50000000 # The maximum gas cost of one transaction, in gwei.
  poll: 1s # The interval at which pending transactions are checked.
  private_relay: "" # A private transaction endpoint. Bids are public, so this is usually empty.
  public_after_blocks: 4 # The number of L1 blocks after which a private transaction is sent publicly.

# The API to which rollup nodes forward transactions.
api:
  # The address to listen on.
  listen: 127.0.0.1:8792
  # The URL that the preconfer announces. Nodes reject a loopback or private address unless they are configured for a
  # devnet.
  url: http://127.0.0.1:8792

# Address for /healthz and /metrics. If it is empty, they are not served.
listen: 127.0.0.1:8793

# The compensation in ETH that each preconfirmation promises to the transaction's sender if it is broken.
cover: "0.0001"

# The most ETH that broken preconfirmations may take from the bond in total. Each one costs twice its cover. The
# preconfer only signs while those that are broken or not final yet stay within this limit.
max_loss: "0.1"

# The bundles to buy in every period. Without bids, the preconfer only serves rounds that were bought in another way. If
# bundles overlap, list the preferred one first. In an auction, the preconfer does not bid against its own winning bid.
bids:
  - sellers: [] # The sellers whose rollups are bought together. An empty list means those of all `rollups`.
    # The most ETH to pay for one whole period. A part of a period in a lottery costs at most the same part of this.
    max_price: "0.01"
    # The ETH to bid in a lottery, from 2% to 100% of `max_price`. If it is empty, it is `max_price`. The preconfer only
    # bids there after you have placed the first bid in that group with `espresso marketplace bid`.
    lottery_bid: ""

# A builder to pay when preconfirmations are slow to become final. It needs a deposit (`espresso vouchers deposit`).
builder:
  # The builder's URL. If it is empty, the preconfer pays no builder.
  url: ""
  # How long a preconfirmation may be pending before it is sent to the builder.
  after: 1s
  # The price that the preconfer offers, in gwei per KiB.
  gwei_per_kib: 100
  # The most that the preconfer ever pays this builder in total, in gwei.
  limit_gwei: 10000000

# The interval at which the preconfer reads the state of the sales.
poll: 2s

# One of trace, debug, info, warn and error.
log_level: info

# An optional reserved rate for the preconfer and its rollup nodes (docs/rollups/reservations.md).
# reservation:
#   operators: [http://127.0.0.1:8770, http://127.0.0.1:8771] # The APIs of the operators to buy from.
#   kb_per_second: 20 # The rate to hold at each of those operators.
#   term: 10m # How far ahead the rate is paid, from 10s to 1h. It is renewed when half of that is left.
#   keystore: keys/reservation.json # The keystore of the account that pays, and that signs the submissions.
#   password_file: keys/reservation.password # The file with the keystore's password.
#   max_price_per_mb_gwei: 1000 # The highest price to accept. `espresso client offers` shows the prices.
#   limit_gwei: 100000000 # The most to ever pay all operators together. With 0, only free rates are used.
