# Configuration of a full node, which follows the chain without stake and serves the same API as an operator
# (docs/services/full-node.md). Start it with:
#   espresso node --config node.yaml
# Relative paths are resolved from this file's directory. The file contains no secrets. An unknown key is an error.

# The node's display name. The default is the host name.
# name: archive

# The directory of the node's database. If it is lost, the node downloads the data again.
data_dir: node-data

# The deployment file with the network's contract addresses. See deployments/.
deployment: deployments/devnet.json

# Ethereum JSON-RPC endpoints, from which the node reads the genesis stake table and the latest checkpoint.
l1_rpc:
  - http://127.0.0.1:8545

# A file with the genesis stake table, as printed by `espresso client table`. If you set it, remove deployment and
# l1_rpc.
# stake_table: genesis-table.json

# The REST APIs of operators or other full nodes. All of their data is verified. The node fails over if one is offline,
# lagging or faulty.
operators:
  - http://127.0.0.1:8770

# Where a node with an empty database starts (docs/operators/syncing.md). With checkpoint, it starts at the latest
# finalized checkpoint on Ethereum, or earlier if keep.from or keep.blocks selects earlier blocks. With genesis, it
# downloads the whole history. If this key is omitted, it is checkpoint, unless the file has the key keep.from.
start_from: checkpoint

# These keys select the payloads that the node stores. If you widen the selection later, the node also requests the
# missing data of the blocks that it has, unless `blocks` is set.
keep:
  # The namespaces to store, with their proofs. An empty list selects all namespaces.
  namespaces: []
  # The first block height whose payload is stored. 0 selects the height at which the node starts.
  from: 0
  # The number of recent blocks whose payloads are retained. 0 retains all.
  blocks: 0
  # Whether to skip payloads that no operator has any longer. If this is false, the node waits until an operator
  # provides them.
  gaps: false
  # Whether to also delete the blocks that are older than `blocks`, and not only their payloads.
  prune_blocks: false
  # Whether to also store the blobs that the stored payloads refer to, including those of earlier blocks
  # (docs/rollups/blobs.md). Blobs can be far larger than the chain, so also set `namespaces`.
  blobs: false

# Storage in PostgreSQL instead of data_dir, which allows SQL queries (docs/services/full-node.md).
postgres:
  # Whether to use PostgreSQL.
  enabled: false
  # The file with the connection string, such as postgres://user:password@host:5432/database. If this is empty, the
  # string is read from the environment variable ESPRESSO_POSTGRES_URL.
  url_file: ""

# The HTTP server. Put a reverse proxy in front of it before you make it public.
api:
  # The address of the API, health check and metrics. If this key is omitted, the node uses port 8780, which
  # aggregator.yaml also uses.
  listen: 127.0.0.1:8775
  # The number of requests per second that one client address can make. A reverse proxy counts as one address, so if you
  # use one, raise rate_per_second, burst and streams, and limit clients in the proxy.
  rate_per_second: 500
  # The number of requests that one client address can make in a burst.
  burst: 2000
  # The number of streams that one client address can have open.
  streams: 32
  # The origins of web pages that can read the API in a browser (CORS), such as https://explorer.example.org. "*" allows
  # every origin. Other clients are not affected.
  origins: []
  # Names that the web page shows for namespaces, for example {901: My rollup}. A name has at most 40 characters.
  namespace_names: {}
  # The shape of /eigen/node/services: object for {"services": [...]}, as EigenLayer's specification requires, or array
  # for the bare list. It is array if the key is missing.
  eigen_services: object

# The log level: trace, debug, info, warn or error.
log_level: info
