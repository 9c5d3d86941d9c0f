# A node without stake: it follows the chain, keeps it, and serves the operators' API (docs/rollups.md). Start it with
#   espresso node --config node.yaml
# Relative paths are relative to this file. No secret stands here: the node holds no key. An unknown key is an error.

# For people; default: the machine's name.
# name: archive

# Everything that it keeps. Lost, it is fetched again.
data_dir: node-data

# Addresses of the sequencer's contracts, see deployments/, and Ethereum JSON-RPC endpoints: the genesis stake table is
# read there once. In their place, `stake_table: FILE` takes what `espresso client table` printed.
deployment: deployments/devnet.json
l1_rpc:
  - http://127.0.0.1:8545

# REST APIs of operators, or of other such nodes. Nothing they say is believed unless it is proven; others go on when
# one is down, late or wrong.
operators:
  - http://127.0.0.1:8770

# Every block is kept. Of the payloads: those of these namespaces alone, with their proofs ([]: all); from this height
# on; the newest so many blocks' (0: all). What is added later holds for new blocks. With gaps the node goes on without
# payloads that no operator has any more, in the place of waiting for one that has them.
keep:
  namespaces: []
  from: 0
  blocks: 0
  gaps: false

# PostgreSQL instead of data_dir, for teams that query (docs/rollups.md). The connection string has a password, so it
# stands in a file of its own, or in the environment variable ESPRESSO_POSTGRES_URL when url_file is empty:
#   postgres://user:password@host:5432/database
postgres:
  enabled: false
  url_file: ""

# Requests per second, their burst, and open streams of one client address; web sites whose pages may read the API, "*"
# for every page. Put a reverse proxy in front before you open it to the world.
api:
  # If this key is missing, the node listens on port 8780, which aggregator.yaml also uses.
  listen: 127.0.0.1:8775
  rate_per_second: 500
  burst: 2000
  streams: 32
  origins: []
  # Names that the web page shows for namespaces, for example {901: My rollup}. A name has at most 40 characters.
  namespace_names: {}

# trace, debug, info, warn, error
log_level: info
