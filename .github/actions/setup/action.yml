name: Set up the toolchains
description: Installs Go, Node.js and micromamba, with which .ci/install-tools installs everything else.
runs:
  using: composite
  steps:
    # The checkout belongs to the runner's user, but the container runs as root.
    - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      shell: bash
    - uses: actions/setup-go@v6
      with:
        go-version-file: go.mod
    - uses: actions/setup-node@v6
      with:
        node-version: 22
    - uses: mamba-org/setup-micromamba@v2
      with:
        init-shell: none
