# A slasher: collects evidence of equivocation, verifies and stores it, and turns it into a slash on EigenLayer. Start
# it with
#   espresso slasher run --config slasher.yaml --broadcast
# Relative paths are relative to this file. No secret stands here; an unknown key is an error.
#
# Anybody may run one: the contract convicts on signatures alone. See docs/slasher.md for what counts as an offence.

# What it must remember: the file "docket" of its cases and the journal of its transactions.
data_dir: data/slasher

# Addresses of the contracts, see deployments/.
deployment: deployments/devnet.json

# Ethereum JSON-RPC endpoints. All are asked about finalized blocks and must agree; transactions go to all of them.
l1_rpc:
  - http://127.0.0.1:8545

# REST APIs of operators that are asked for evidence. The more of them, the harder it is to hide a case.
operators:
  - http://127.0.0.1:8770

# The Ethereum account that pays. It needs no permission, only ether; give it a key that nothing else uses.
account:
  # geth V3 keystore and the file with its password.
  keystore: keys/slasher.json
  password_file: keys/slasher.password
  # Instead of both: the URL of a web3signer that has the key, and the account that it signs for. Nothing else may send
  # from that account.
  web3signer: ""
  address: ""
  # Or a key in AWS KMS: its id, alias or ARN. Credentials come from AWS's variables and profiles.
  kms_key: ""
  # L1 blocks on top of a receipt before a case counts as final.
  confirmations: 2
  # L1 blocks that a transaction may wait before both its fees are raised by at least a tenth.
  bump_after_blocks: 2
  # Gas times fee cap that one slash may never exceed, in gwei (0.1 ether). Evidence is never skipped: above it the case
  # waits. A transaction against many has so much for each of them.
  max_cost_gwei: 100000000
  # How often transactions are looked after.
  poll: 1s
  # A block builder that takes eth_sendRawTransaction: evidence goes there first, so that nobody sees it before it is
  # mined. Empty: everything is public.
  private_relay: ""
  # L1 blocks that the builder has; then evidence is public, because punishment does not wait.
  public_after_blocks: 4

# Without broadcast every case is verified, stored and simulated, and nothing is sent. The flag --broadcast does the
# same for one run.
broadcast: false

# Commit to the signatures in a block before they are shown, and claim the reporter's part (at most 5 %) of what was
# slashed. It costs a transaction more; without it evidence is shown at once.
reward: true

# How often operators and L1 are asked, and how long one answer may take.
poll: 2s
timeout: 5s

# Address of /healthz and /metrics. /healthz returns 503 with the reason if the account cannot pay, Ethereum is
# unreachable, or no operator responds. Leave it empty to serve neither.
listen: 127.0.0.1:8783

# debug, info, warn or error.
log_level: info
