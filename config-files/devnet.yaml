# Settings of the local test network. Start it with
#   espresso devnet --config config-files/devnet.yaml
# Every key is also a flag (see `espresso devnet --help`), which overrides this file.

# Number of restaked operators, 1 to 50. A network of 4 tolerates one faulty operator. The first operator is an archive,
# which never prunes old blocks.
operators: 4

# Use the operator sets of deploy.yaml: native ETH in set 0, and a liquid staking token in set 1. The operators then
# restake through EigenPods. The choice is stored in data_dir. It cannot be combined with upgrade_from.
sample_sets: false

# Block time of the private Ethereum. Below 1s, Ethereum's clock runs ahead. Once it is 5 minutes ahead, checkpoints
# without an epoch root can be 300 of its blocks apart.
l1_block_time: 1s
# Number of blocks until an L1 block is final. It is 64 to 96 on mainnet.
l1_finality: 2
# Port of Ethereum's JSON-RPC (HTTP and WebSocket). 0 uses 8545 if it is free, and otherwise any free port.
l1_port: 0

# Run the private Ethereum under the Amsterdam (Glamsterdam) rules instead of Osaka. The choice is stored in data_dir.
# The beacon chain forks to Gloas once the first operators have registered.
amsterdam: false
# Serve only the state of 128 L1 blocks and of 64 beacon blocks, as Ethereum's clients do by default.
l1_prune: false

# API port of the first operator. The others use the following ports. 0 uses 8770 if those ports are free, and otherwise
# any free ports.
api_port: 0

# Number of transactions to submit per second. 0 submits none.
load: 0
# Size of each submitted transaction, in bytes.
tx_bytes: 256

# Stop after this time and verify the run. 0s runs until Ctrl-C.
for: 0s

# Stop as soon as this file exists, and verify the run. It lets a script choose the moment, instead of for.
until_file: ""

# Directory for all files, relative to this file. The next start resumes the network in it. If it is empty, the devnet
# uses a temporary directory and deletes it at the end.
data_dir: ""

# Run each service in a separate process.
processes: false

# Run a Cocoa relay, which distributes large payloads.
cocoa: false

# Maximum payload size of a block, in bytes.
payload_bytes: 4194304
# Number of draws for the DA committee, which stores full payloads.
da_draws: 20

# What to kill during the run, to report the effect: a number of operators such as "1" (requires load), "cocoa" or
# "committee" (the DA committee; both require for), or "hubs" (requires hubs). Requires processes. The value "hubs"
# raises operators to at least 32 and load to 4, and slows the network down (docs/start/devnet.md).
kill: ""

# Run a builder, sell the sequencing rights of three rollups, and dispute broken promises (docs/start/devnet-market.md).
market: false

# The URL of a block builder that you run yourself. The operators request offers from it (docs/markets/builders.md).
builder: ""
# The price that the operators charge builders for each KiB, in gwei.
data_price_gwei: 0

# Run an EVM rollup with its attesters (docs/rollups/rollups.md).
rollup: false

# Kill all operators for a while, and show that the rollup continues through Ethereum. Requires rollup.
halt: false

# Run a second rollup as a partner, and move ETH between the two within one block. Requires rollup.
partner: false

# Make all operators censor one rollup account, and force its transaction through Ethereum. Requires rollup.
censor: false

# Give the rollup an encrypted mempool. Requires rollup. This shortens an epoch to 32 blocks, or to 256 under load,
# because encryption starts in epoch 2. The feature is experimental.
encrypted: false

# Give the rollup fair ordering. Requires rollup. The feature is experimental.
fair_order: false

# Let a bot that controls one operator attack trades on an ordinary and on an encrypted rollup, and print its profits.
# This shortens an epoch like encrypted does.
front_run: false

# Overload the network, and compare a rollup that has a reserved rate with one that has none. This replaces
# payload_bytes with 64 KiB, and min_block_interval with 250ms.
flood: false

# Select hubs, and register half of the operators without a socket (docs/start/devnet.md). This raises operators to at
# least 8, and shortens an epoch to 16 blocks, or to 256 under load.
hubs: false

# Start a second EVM chain with a light client, a checkpoint fund and an aggregator, and verify a namespace proof on it.
# Without load, this shortens an epoch to 16 blocks.
second_chain: false

# Keep each operator's key in a separate signer process. Requires processes.
signers: false
# Kill and restart a random node or signer at this interval. 0s kills nothing. Requires processes and for.
kill_every: 0s

# Sign two votes for one slot with an operator's key, and show the slash.
double_sign: false

# Let one operator join, one double its stake, one be slashed and one leave. The devnet exits once the stake tables
# reflect all changes.
churn: false

# Let three of seven operators fork the chain, and show that they lose all their stake while the others continue.
fork: false

# Make all leaders propose empty blocks, show that fallback eras still include transactions, and exit.
bribed_leaders: false

# Path of an older release's binary, which creates the network and runs it at first. The devnet then upgrades one
# service at a time under load, and activates the newest protocol that the old contracts allow. This raises
# l1_block_time to 2.5s, because version 0.1.0 only polls Ethereum every 4 seconds. With hubs, the devnet only upgrades
# the operators, and then selects hubs (docs/start/devnet.md).
upgrade_from: ""

# Blocks per epoch. 0 uses 128, or 600 with load, or about ten seconds of blocks with churn.
epoch_blocks: 0

# Operators prune blobs, and all but the archive also payloads, after this many L1 blocks. 0 uses the slashable window.
# Only a devnet can prune sooner than that.
retention_l1_blocks: 0

# Print one JSON object per line instead of text.
json: false

# Log level of the services: trace, debug, info, warn or error.
log_level: warn

# Time to wait for progress before a view times out.
view_timeout: 2s
# Time for which a leader collects transactions before it proposes.
min_block_interval: 20ms

# Post a checkpoint after this many blocks.
checkpoint_blocks: 1000
# Maximum time between two checkpoints while the chain grows.
checkpoint_time: 5s
