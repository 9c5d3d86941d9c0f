# Configuration of an operator's node, which takes part in consensus and data availability. Start it with:
#   espresso operator run --config operator.yaml
# `espresso operator init` writes a short version of this file.
# Relative paths are resolved from this file's directory. The file contains no secrets. An unknown key is an error.

# The node's name in logs and in /eigen/node.
name: operator

# The directory for data that the node can download or generate again: blocks, shares and its network identity. Each
# node needs its own directory.
data_dir: data

# The file with evidence of slashable offenses by operators. Never delete it, because it may be the only copy.
evidence_file: evidence

# The deployment file with the network's contract addresses. See deployments/.
deployment: deployments/devnet.json

# Ethereum JSON-RPC endpoints from independent providers. They must serve the state of the finalized block.
#   1 endpoint:  fully trusted. Use this only with your own Ethereum node.
#   2 endpoints: both must agree. A faulty one can stall L1 reads, but cannot make the node accept false data.
#   3 endpoints: two must agree. The node keeps working if one is faulty or offline.
l1_rpc:
  - http://127.0.0.1:8545

# The BLS key and its slashing protection.
key:
  # The BLS keystore, in EIP-2335 format. Only this node should be able to read it.
  keystore: keys/bls.json
  # The file with the keystore's password. Only this node should be able to read it.
  password_file: keys/bls.password
  # The directory of the slashing protection database, which `espresso keys new` creates. Without it, the node does not
  # vote. Never delete it or restore it from a backup, and only copy it in a move (docs/operators/keys.md). Keep it
  # outside data_dir, so that deleting one does not delete the other.
  vault: vault
  # How long a starting node listens for another instance that uses its key, before it signs anything
  # (docs/operators/keys.md). Use at least twice consensus.view_timeout.
  doppelganger: 5s

# A remote signer, instead of key.keystore, key.password_file and key.vault (docs/operators/keys.md). The node then
# holds no BLS key. `espresso signer certs` generates the certificates.
# signer:
#   address: 127.0.0.1:9480 # The host and port of the signer.
#   certificate: keys/node.crt # This node's TLS certificate.
#   key: keys/node.key # The private key of this node's certificate.
#   signer: keys/signer.crt # The signer's TLS certificate, which is the only one that the node accepts.

# The operator's Ethereum account, for commands such as `espresso operator status`. The node does not use it.
# account:
#   address: "0x91a372EFFA3557871099b1AcF1c3c62b8B6A0A0c" # The operator's address.
#   keystore: keys/operator.json # The account's keystore. It controls the stake, so prefer a different machine for it.
#   password_file: keys/operator.password # The file with the keystore's password. Without it, commands prompt.
#   beacon: http://127.0.0.1:5052 # The beacon node for `espresso operator pod`.

# Connections to other operators.
p2p:
  # The multiaddrs on which the node accepts connections (TCP with TLS). The socket that you register on Ethereum must
  # lead to one of them. The list may be empty if you register no socket.
  listen:
    - /ip4/0.0.0.0/tcp/9470
  # The interval at which the node checks Ethereum for operators that have joined, left or changed their socket.
  refresh: 30s
  # The upload speed in Mbit/s that the node may use. The node sends bulk data at 95% of it, so that votes and proposals
  # do not wait. With 0, the node estimates the speed. Set it to leave bandwidth for other programs
  # (docs/operators/node.md).
  uplink_mbit: 0
  # Whether the node asks your router to forward the port of its registered socket, with NAT-PMP or UPnP
  # (docs/operators/node.md).
  port_mapping: false
  # The public address with which `espresso operator register` joins. `espresso operator socket` changes it later.
  # On a network with hubs, "none" registers no socket.
  # socket: node.example.org:9470

# The URLs of Cocoa relays, in order of preference (docs/services/cocoa.md). They save upload bandwidth when this node
# is the leader, and are not trusted. If there are none or they fail, operators send the data to each other directly.
relays: []

# External builders, which pay this operator for space in its blocks (docs/markets/builders.md). If no builder makes an
# offer, the node builds its own payload.
builders:
  # The URLs of the builders that the node queries when it is the leader.
  urls: []
  # The timeout for the builders' offers. The same timeout applies again to the delivery of the payload.
  patience: 100ms
  # The lowest fee that this operator accepts for each KiB of a builder's data, in gwei. It receives the whole fee.
  # Half of each block, and all space that is not sold, is filled with pending transactions free of charge.
  price_per_kib_gwei: 0

# Rates that rollups reserve at this operator. Their data is accepted and ordered first, even during a flood. See
# docs/operators/reservations.md.
reservations:
  # The most that this operator grants and sells in total, in kB/s. The node lowers it to what it can deliver.
  kb_per_second: 0
  # The price of 1 kB/s for 1,000 seconds, in gwei. If it is 0, nothing is sold, and only the grants apply.
  price_per_mb_gwei: 0
  # The Ethereum accounts that get a rate free of charge.
  # grants:
  #   - account: "0x7e5f4552091a69125d5dfcb7b8c2659029395bdf"  # The account that signs the submissions.
  #     kb_per_second: 20  # Its rate, in kB/s.
  # The upload speed in Mbit/s that operators with two thirds of the stake have. The node derives the chain's capacity
  # from it, or from its own upload speed if that is lower.
  network_mbit: 50

# The HTTP server. Put a reverse proxy in front of it before you make it public.
api:
  # The address of the rollup REST API, the EigenLayer Node API, the health check and the metrics.
  listen: 127.0.0.1:8770
  # The number of requests per second that one client address can make. A reverse proxy counts as one address, so if you
  # use one, raise rate_per_second, burst and streams, and limit clients in the proxy.
  rate_per_second: 500
  # The number of requests that one client address can make in a burst.
  burst: 2000
  # The number of streams that one client address can have open.
  streams: 32
  # The maximum size of a request body, in bytes.
  max_body_bytes: 2097152
  # The origins of web pages that can read the API in a browser (CORS), such as https://explorer.example.org. "*" allows
  # every origin. Other clients are not affected.
  origins: []
  # Names that the web page shows for namespaces, for example {901: My rollup}. A name has at most 40 characters.
  namespace_names: {}
  # The shape of /eigen/node/services: object for {"services": [...]}, as EigenLayer's specification requires, or array
  # for the bare list. It is array if the key is missing.
  eigen_services: object

# Consensus timing.
consensus:
  # The time to wait for progress before a view times out. All operators of a chain must use the same value.
  view_timeout: 2s
  # The time after the previous block during which a leader collects transactions. 0 proposes immediately.
  min_block_interval: 20ms
  # How long a leader must have seen an L1 block as finalized before it refers to that block in a header, so that the
  # voters have seen it too. They poll Ethereum every 12 seconds, so a value below 24s can make the chain wait for them.
  l1_delay: 30s
  # Whether to send votes only to the leaders, instead of to all operators. It saves upload traffic on a metered link,
  # and this node then sees each block become final one message delay later.
  # no_vote_broadcast: false

# Limits on payloads and pending transactions.
payload:
  # The maximum size of a payload that this node proposes, in bytes. It must be at least a quarter of the chain's
  # maximum payload. Otherwise, other operators treat this node as a censoring leader when the load is high.
  max_bytes: 4194304
  # The maximum total size of pending transactions, in bytes.
  mempool_bytes: 268435456
  # The maximum size of the pending transactions of one namespace, in bytes.
  namespace_bytes: 67108864
  # The maximum size of a transaction, in bytes. The protocol also limits it to slightly less than 1 MiB.
  max_transaction: 1048576
  # The number of recently decided transaction hashes that are cached in memory to detect duplicates. Older hashes are
  # looked up on disk. A value that exceeds the CPU cache slows down a busy node.
  remember_decided: 8192

# Where a node with an empty store starts (docs/operators/syncing.md): checkpoint for the latest finalized checkpoint on
# Ethereum, which is the default, or genesis for the whole history. An archive always starts at genesis.
# start_from: checkpoint

# The block store.
storage:
  # The size of the database cache, in MiB.
  cache_mb: 32
  # The age in L1 blocks after which shares and payloads are pruned. 0 selects the slashable window. A value below
  # that window is ignored, because your node signs that it stores the data for that long.
  retention_l1_blocks: 0
  # Whether to retain all data permanently instead of pruning it.
  archive: false
  # The first height that an archive must have. Raise it to accept the loss of older payloads, which the health check
  # reports otherwise. The node still requests them from its peers.
  archive_from: 0
  # Whether to also delete the blocks that are past the retention period, and not only their shares and payloads.
  prune_blocks: false
  # Whether to delete whole payloads after recent_payloads, and keep only this node's erasure-coded shares of them. The
  # API then fetches older payloads from peers. The node still keeps the payloads of the epochs in which it is on the DA
  # committee. An archive ignores this setting. It is false if the key is missing.
  shares_only: true
  # With shares_only, how long whole payloads are kept.
  recent_payloads: 10m
  # With shares_only or hubs, the most that API requests can make the node fetch from its peers, in MiB per second.
  fetch_mb_per_second: 8

# Blobs, which are large data outside blocks (docs/operators/blobs.md). A value of 0 selects the default.
blobs:
  # The disk space for shares of blobs, in GB. The default is a quarter of the space that other data leaves available.
  disk_gb: 0
  # The node accepts no share that would leave less free disk space than this, in GB.
  keep_free_gb: 4
  # The largest blob that the API accepts, in bytes. The maximum is 16777216.
  max_bytes: 4194304
  # The most that the node fetches from its peers for readers of blobs and to restore shares, in MiB per second.
  fetch_mb_per_second: 16
  # Whether the API rejects blobs that no reservation pays for. The node still stores the blobs of other operators.
  reserved_only: false

# The log level: trace, debug, info, warn or error. Each SIGUSR1 switches a running node to debug, then to trace, and
# then back to this level.
log_level: info

# OpenTelemetry tracing of transactions and views.
traces:
  # The OTLP/HTTP endpoint of an OpenTelemetry collector, such as http://127.0.0.1:4318/v1/traces. If this is empty,
  # tracing is off.
  collector: ""
  # The fraction of transactions and views that are traced, from 0 to 1.
  share: 0.01
