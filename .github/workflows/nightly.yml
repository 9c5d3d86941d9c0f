# Runs the steps of `.ci/run --full` and of `make extended-test`.
name: Nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  full:
    uses: ./.github/workflows/tier.yml
    with:
      tier: full

  extended:
    uses: ./.github/workflows/tier.yml
    with:
      tier: extended
