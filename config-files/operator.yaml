# An operator's node: HotShot and Tiramisu for one restaked operator. Start it with
#   espresso operator run --config operator.yaml
# Relative paths are relative to this file. No secret stands here; an unknown key is an error.

# Shown in logs and in /eigen/node.
name: operator

# What this node can get again: blocks, shares, the network identity. One node, one directory.
data_dir: data

# Evidence against operators that signed two things for one slot. Nobody else may have it: never delete it.
evidence_file: evidence

# Addresses of the contracts on the chain you serve, see deployments/.
deployment: deployments/devnet.json

# Ethereum JSON-RPC endpoints of different providers. One is believed: your own node. Of two, both must give the same
# answer: one that lies or is away stops the reading and never turns it. Of three, two decide: one may lie, lag or hang
# and nothing stops. They must serve the state of some 200 blocks back.
l1_rpc:
  - http://127.0.0.1:8545

key:
  # The BLS keystore (EIP-2335) and the file that holds its password, both readable by this node only.
  keystore: keys/bls.json
  password_file: keys/bls.password
  # The sign-once record. `espresso keys new` writes the first one. Never copy it, never delete it, never restore it
  # from a
  # backup: a node without it only observes. It stands beside data_dir, so that nobody removes both at once.
  vault: vault
  # How long a starting node listens for somebody else who signs with its key before it signs anything (docs/keys.md).
  # Two view timeouts at least.
  doppelganger: 5s

# Instead of keystore, password and vault: a signer in a process or on a machine of its own (docs/keys.md). This node
# then holds no key at all.
# signer:
#   address: 127.0.0.1:9480
#   certificate: keys/node.crt
#   key: keys/node.key
#   signer: keys/signer.crt

p2p:
  # Where other operators reach this node (TCP and TLS). The address that you register on L1 must lead here.
  listen:
    - /ip4/0.0.0.0/tcp/9470
  # How often this node looks at L1 for operators that joined, left or moved.
  refresh: 30s

# Cocoa relays (docs/cocoa.md), the preferred one first: they save this node's uplink when it leads. Nobody has to trust
# them; without them, or when they fail, operators send everything to each other.
relays: []

# Outside builders whose payloads this node may propose for a fee (docs/market.md). They are asked when it leads, and
# have so long to offer, and again to deliver; without them, or when none pays, it proposes a payload of its own.
builders:
  urls: []
  patience: 100ms

api:
  # Rollup REST API, node API, health and metrics. Put a reverse proxy in front before you open it to the world.
  listen: 127.0.0.1:8770
  # Requests per second, their burst, and open streams of one client address. A reverse proxy is one address: raise all
  # three and let it limit its clients.
  rate_per_second: 500
  burst: 2000
  streams: 32
  max_body_bytes: 2097152
  # Web sites whose pages may read this API in a browser, such as https://explorer.example.org; "*" lets every page.
  # Programs need none of this.
  origins: []
  # Names that the web page shows for namespaces, for example {901: My rollup}. A name has at most 40 characters.
  namespace_names: {}

consensus:
  # tau of Rule R4. All operators of a chain use the same.
  view_timeout: 2s
  # A leader gathers transactions for so long after the block before. 0 proposes at once.
  min_block_interval: 20ms
  # A leader names an L1 block in its header when it has seen it finalized for so long, so that the voters see it, too.
  # On Ethereum they look once a slot (12s): with less than two slots the chain may have to wait for them.
  l1_delay: 30s

payload:
  # Bytes of one block of this node, of all waiting transactions, of one rollup's waiting transactions, and of one
  # transaction (below 1 MiB). A block must have room for a quarter of the chain's largest payload, or the others take
  # this operator for bribed when there is much to order.
  max_bytes: 4194304
  mempool_bytes: 268435456
  namespace_bytes: 67108864
  max_transaction: 1048576
  # So many of the latest decided transactions are known from memory, the others from the store: none is ordered again.
  # More than fit into the processor's cache make a busy node slower.
  remember_decided: 8192

storage:
  cache_mb: 32
  # Shares and payloads of blocks that name an older L1 block than this are pruned. 0: the slashable window, as long as
  # your stake answers for them.
  retention_l1_blocks: 0
  # Keep everything, for ever.
  archive: false

# trace, debug, info, warn, error. SIGUSR1 opens the log of a running node: debug, then trace, then this again.
log_level: info

# Where a collector of OpenTelemetry takes OTLP over HTTP, such as http://127.0.0.1:4318/v1/traces: it gets the way of
# this share of transactions and views. Empty: nothing is noted or sent.
traces:
  collector: ""
  share: 0.01
