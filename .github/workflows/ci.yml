name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_call: # release.yml calls this for a tag.

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  checks:
    runs-on: ubuntu-24.04
    timeout-minutes: 120 # A Go test that hangs prints its stacks after one hour.
    # .ci/install-tools installs Debian packages as root, and some tests create network namespaces.
    container:
      image: buildpack-deps:trixie
      options: --init --privileged --shm-size 2g
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # The upgrade test builds the previous release.
          persist-credentials: false
      - uses: ./.github/actions/setup
      - run: .ci/run
