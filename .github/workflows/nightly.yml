# Runs `.ci/run --full`, and each part of `make extended-test` as a job of its own.
name: Nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  full:
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    container: # The same as in ci.yml.
      image: buildpack-deps:trixie
      options: --init --privileged --shm-size 2g
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: ./.github/actions/setup
      - run: .ci/run --full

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
        run: echo "targets=$(make -s extended-list | jq -Rc 'split(" ")')" >> "$GITHUB_OUTPUT"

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
      - run: make extended-test EXTENDED="$TARGET"
        env:
          TARGET: ${{ matrix.target }}
      - name: Keep the inputs that made a fuzz test fail
        if: failure() && matrix.target == 'fuzz'
        uses: actions/upload-artifact@v5
        with:
          name: fuzz-inputs
          path: "**/testdata/fuzz"
