# An aggregator: takes the newest finality proof from any operator and posts it to the LightClient on Ethereum. Start it
# with
#   espresso aggregator run --config aggregator.yaml
# Relative paths are relative to this file. No secret stands here; an unknown key is an error.
#
# If it stops, nothing unsafe happens: the chain goes on, L1 learns later, and anybody else may post.

# What it must remember: the journal of its transactions and what they mean. Keep it; without it a transaction that
# waits may be paid twice.
data_dir: data/aggregator

# Addresses of the contracts, see deployments/.
deployment: deployments/devnet.json

# Ethereum JSON-RPC endpoints. All are asked about finalized blocks and must agree; transactions go to all of them.
l1_rpc:
  - http://127.0.0.1:8545

# REST APIs of operators. Any one that answers suffices; every answer is verified against the stake table.
operators:
  - http://127.0.0.1:8770

# The Ethereum account that pays. It needs no permission, only ether; give it a key that nothing else uses.
account:
  # geth V3 keystore and the file with its password.
  keystore: keys/aggregator.json
  password_file: keys/aggregator.password
  # Instead of both: the URL of a web3signer that has the key, and the account that it signs for. Nothing else may send
  # from that account.
  web3signer: ""
  address: ""
  # Or a key in AWS KMS: its id, alias or ARN. Credentials come from AWS's variables and profiles.
  kms_key: ""
  # L1 blocks on top of a receipt before a checkpoint counts as posted.
  confirmations: 2
  # L1 blocks that a transaction may wait before both its fees are raised by at least a tenth.
  bump_after_blocks: 3
  # Gas times fee cap that one checkpoint may never exceed, in gwei (0.01 ether). Above it the aggregator waits for
  # lower fees. An epoch root may cost ten times that, because L1 learns nothing above it without it.
  max_cost_gwei: 10000000
  # How often transactions are looked after.
  poll: 1s
  # A checkpoint is no secret; a slasher may hide evidence with a block builder's URL here.
  private_relay: ""
  public_after_blocks: 4

# A checkpoint is posted when either is reached and there is something new. A newer one supersedes one that still waits.
every:
  blocks: 300
  time: 60s

# What an interval (every.time) of freshness is worth, in gwei: with expensive gas a checkpoint waits for k intervals before
# it may cost k times this, but never longer than longest. 0: any price up to max_cost_gwei. Epoch roots never wait.
freshness:
  gwei: 0
  longest: 10m

# Other aggregators that run side by side, by their accounts. Each round has a seeded order among them; each has one
# turn before the next one posts. Give all of them the same list, every interval and turn. Turns should be one L1 block
# or longer; 0 is a fifth of every.time.
peers:
  accounts: []
  turn: 12s

# How often operators and L1 are asked, and how long one answer may take.
poll: 2s
timeout: 5s

# /healthz, /stats and /metrics. Empty: none.
listen: 127.0.0.1:8780

# debug, info, warn or error.
log_level: info
