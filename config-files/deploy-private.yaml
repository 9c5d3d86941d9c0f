# Configuration of `espresso deploy` on a private EigenLayer core (`espresso deploy core`). See docs/deploying.md.
# deploy.yaml explains every key. This file lists no strategies, so the AVS uses the core's test strategies, each with
# a weight of 1 ETH per token.

# Fill in two different accounts. The proposer schedules changes in the timelock. The steward is the AVS admin.
proposer: "0x0000000000000000000000000000000000000000"
steward: "0x0000000000000000000000000000000000000000"

# Required on a public testnet: an HTTPS URL that serves a completed copy of metadata/metadata.json.
metadata_uri: ""

minimum_stake: "32"
share: "0.1"

# The parameters that are left out (epoch_blocks, root_lag and beacon_steps) are chosen to fit the core's window.
chain:
  min_weight: 1
  max_payload: 16777216
  da_draws: 20
  da_percent: 80
  view_timeout: 2s
  l1_delay: 30s
