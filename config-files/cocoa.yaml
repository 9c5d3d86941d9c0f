# Configuration of a Cocoa relay, which sends each operator its share of a leader's payload and serves payloads and
# namespaces over HTTP. Start it with:
#   espresso cocoa --config cocoa.yaml
# Relative paths are resolved from this file's directory. The file contains no secrets. An unknown key is an error.
#
# A relay is not trusted, because its data is verified against the commitment. If it stops, operators send the data to
# each other, which is slower.

# The URL that operators use for this relay, which is the proxy's URL if there is a proxy. It must match their
# configuration exactly, because they sign it when they authenticate. If it is empty, it is http:// followed by the
# listen address.
url: ""

# The address of the relay's API. Put a TLS proxy in front of it before you make it public (docs/services/cocoa.md).
listen: 127.0.0.1:8790

# The directory of the payload cache. You can delete it whenever the relay is stopped.
data_dir: data/cocoa

# The deployment file with the network's contract addresses. See deployments/.
deployment: deployments/devnet.json

# Ethereum JSON-RPC endpoints, from which the relay reads the operators that may upload. They must agree on finalized
# blocks.
l1_rpc:
  - http://127.0.0.1:8545

# The REST APIs of operators, which provide the stake tables of later epochs. One reachable operator is enough, because
# each table is checked against Ethereum.
operators:
  - http://127.0.0.1:8770

# The maximum size of a payload, in bytes. If it is below the chain's own limit, the largest blocks cannot use this
# relay.
max_payload: 16777216

# Limits on disk and memory use.
storage:
  # The size of the disk cache, in bytes. When it is full, the relay picks the operator that uses the most space
  # relative to its stake, and evicts that operator's least recently used payloads.
  disk_bytes: 68719476736
  # The size of the memory cache for payloads, in bytes.
  hot_bytes: 134217728
  # The total size of the shares and proposals that are queued for slow subscribers, in bytes.
  queue_bytes: 536870912
  # The number of payloads that are encoded concurrently. Each needs about five times its size in memory.
  encodings: 2
  # The number of concurrent uploads from all operators.
  uploads: 8

# Limits for each operator.
writers:
  # The upload rate of one operator, in bytes per second.
  bytes_per_second: 67108864
  # The number of requests per second from one operator.
  requests: 200
  # The number of concurrent uploads from one operator.
  uploads: 2

# Limits for unauthenticated clients. A client is an IPv4 address or an IPv6 /64. A proxy counts as one client, so if
# you use one, raise these limits and limit clients in the proxy.
readers:
  # The number of requests per second from one client.
  requests: 50
  # The number of open connections from one client.
  connections: 64
  # The total number of open connections.
  all: 4096

# Timeouts.
time:
  # The timeout for reading a request's header.
  header: 5s
  # The timeout for small requests and responses.
  request: 5s
  # The minimum speed of a large transfer, in bytes per second. Each 256 KiB of an upload and each 1 MiB of a download
  # must complete at this speed, with time.request as extra allowance.
  min_speed: 1048576
  # The interval between heartbeats on the push channel. Operators disconnect after 15 seconds without data.
  beat: 5s

# The log level: trace, debug, info, warn or error.
log_level: info
