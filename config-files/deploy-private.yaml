# Configuration of `espresso deploy` on a private EigenLayer core (`espresso deploy core`). See docs/admin/deploying.md.
# deploy.yaml explains every key. This file lists no strategies, so the AVS uses the core's test strategies, each with
# a weight of 1 ETH per token.

# The account that proposes changes in the timelock. You must fill it in.
proposer: "0x0000000000000000000000000000000000000000"

# The AVS admin. You must fill it in, and it must differ from the proposer.
steward: "0x0000000000000000000000000000000000000000"

# Required on a public testnet: an HTTPS URL that serves a completed copy of metadata/metadata.json.
metadata_uri: ""

# The stake weight that an operator needs to join, in ETH.
minimum_stake: "32"

# The fraction of its allocation that an operator loses for one offense. A fork costs the entire allocation.
share: "0.1"

# Whether to also deploy the marketplace for sequencing rights with its default parameters (docs/markets/market.md).
# Versions 0.1.0 and 0.2.0 then reject the deployment file. `espresso marketplace deploy` can also add it later.
marketplace: true

# Whether the light client requires each checkpoint to extend the previous one (docs/admin/deploying.md). The chain then
# starts with protocol 4, so programs of version 0.3.0 and earlier cannot run it. It is false if the key is missing.
strict_checkpoints: true

# The omitted parameters (epoch_blocks, root_lag and beacon_steps) are chosen to fit the core's window.
chain:
  # The minimum total weight of a stake table, in gwei. If a new table has less, the previous table stays in use.
  min_weight: 1
  # The maximum size of a block's payload, in bytes.
  max_payload: 16777216
  # The number of stake-weighted draws that select the DA committee, from 1 to 1024.
  da_draws: 20
  # The percentage of those draws that must sign an availability certificate, from 51 to 100.
  da_percent: 80
  # The view timeout that operators will use. It must match consensus.view_timeout in operator.yaml.
  view_timeout: 2s
  # The L1 delay that operators will use. It must match consensus.l1_delay in operator.yaml.
  l1_delay: 30s
