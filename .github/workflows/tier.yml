# Runs each step of a tier in .ci/scenarios as a job of its own, so that a failed step can be repeated alone.
name: Tier

on:
  workflow_call:
    inputs:
      tier:
        type: string
        required: true

permissions:
  contents: read

jobs:
  list:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      targets: ${{ steps.list.outputs.targets }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - id: list
        run: |
          names=$(.ci/table names "$TIER")
          echo "targets=$(jq -Rnc '[inputs]' <<<"$names")" >> "$GITHUB_OUTPUT"
        env:
          TIER: ${{ inputs.tier }}

  test:
    name: ${{ matrix.target }}
    needs: list
    runs-on: ubuntu-24.04
    timeout-minutes: 350
    container: # The same as in ci.yml.
      image: buildpack-deps:trixie
      options: --init --privileged --shm-size 2g
    strategy:
      fail-fast: false
      matrix:
        target: ${{ fromJSON(needs.list.outputs.targets) }}
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: ./.github/actions/setup
      - run: .ci/run "$TARGET"
        env:
          TARGET: ${{ matrix.target }}
          # node-sim runs one test for this long, and hunt runs about twenty.
          FOR: ${{ matrix.target == 'node-sim' && '5h' || '10m' }}
      - name: Keep the inputs that made a fuzz test fail
        if: failure() && matrix.target == 'fuzz'
        uses: actions/upload-artifact@v5
        with:
          name: fuzz-inputs
          path: "**/testdata/fuzz"
