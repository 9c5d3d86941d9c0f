# The devnet's choices: espresso devnet --config config-files/devnet.yaml. Every key is also a flag (espresso devnet
# --help), and the flag wins.

# Restaked operators, 1 to 50. With 4, one may fail.
operators: 4

# The private Ethereum: block time, and the port of its JSON-RPC (HTTP and WebSocket). 0: 8545 when it is free, else
# any.
l1_block_time: 1s
l1_finality: 2          # blocks that the finalized one is behind the head; 64 to 96 on mainnet
l1_port: 0

# Run the private Ethereum under the Amsterdam (Glamsterdam) rules instead of Osaka. The choice is stored in data_dir.
amsterdam: false

# The first operator's API; the others follow. 0: 8770 when they are free, else any.
api_port: 0

# Transactions a second, and their size. 0: none.
load: 0
tx_bytes: 256

# Stop after this time and prove what was done. 0: run until Ctrl-C.
for: 0s

# Keep everything here and resume from it. Empty: a temporary directory that is removed at the end. Relative to this
# file.
data_dir: ""

# Every program as a process of its own.
processes: false

# A Cocoa relay, which carries large payloads.
cocoa: false

# The largest payload of a block, and the seats of the committee that holds whole ones.
payload_bytes: 4194304
da_draws: 20

# With processes: kill so many operators, "1", and show what that costs; or with for "cocoa" or the data "committee" in
# mid-run. Empty: none.
kill: ""

# A builder whose payloads the leaders buy: it sells a bundle over two rollups, and its fee is paid on L1
# (docs/market.md).
market: false

# An EVM rollup on the sequencer (docs/rollups.md).
rollup: false

# With the rollup: all operators are killed for a while, and it goes on through Ethereum.
halt: false

# A second rollup, and ether that moves between the two within a block.
partner: false

# All operators leave out an account's transactions on the rollup, and one gets in through Ethereum.
censor: false

# With processes: every operator's key in a signer of its own, and a random node or signer killed every so often. 0:
# never.
signers: false
kill_every: 0s

# One operator's key signs two votes for one slot and is slashed for it.
double_sign: false

# One operator joins, one doubles its stake, one signs twice and is slashed, one leaves; it ends when all of it shows in
# later stake tables.
churn: false

# Seven operators, of whom three run their keys twice and fork the chain: they lose everything, the others go on.
fork: false

# Every leader proposes empty blocks, on time: transactions get in all the same, in fallback eras. It ends when that is
# shown.
bribed_leaders: false

# The program of an older release that makes the network and begins to run it: every program is then replaced by this
# one under load, and the protocol changed.
# It raises l1_block_time to 2.5s, because version 0.1.0 polls Ethereum only every 4 seconds.
upgrade_from: ""

# Blocks of an epoch. 0: 128, with load 600, and with churn as many as take some ten seconds.
epoch_blocks: 0

# One JSON object per line instead of text.
json: false

# Log level of the programs: trace, debug, info, warn, error.
log_level: warn

# Consensus: tau of Rule R4, and how long a leader gathers transactions.
view_timeout: 2s
min_block_interval: 20ms

# A checkpoint is posted every so many blocks, and at least so often while the chain grows.
checkpoint_blocks: 1000
checkpoint_time: 5s
