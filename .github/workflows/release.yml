# Publishes the container image and the Helm chart of a tag, once its checks have passed.
# docs/internals/releasing.md lists the settings.
name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  regular:
    uses: ./.github/workflows/ci.yml

  full:
    uses: ./.github/workflows/tier.yml
    with:
      tier: full

  publish:
    needs: [regular, full]
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    env:
      REGISTRY: ${{ vars.REGISTRY }}
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # The binary takes its version from the tag.
          persist-credentials: false
      - uses: actions/setup-go@v6
        with:
          go-version-file: go.mod
      - name: Check that the tag is the version that the chart names
        run: go test -count 1 -run TestVersionsOfAllArtifactsAreEqual ./packaging
      - uses: docker/setup-buildx-action@v3
        id: buildx
      - uses: azure/setup-helm@v4
      - name: Log in to the registry
        env:
          REGISTRY_USER: ${{ vars.REGISTRY_USER }}
          REGISTRY_TOKEN: ${{ secrets.REGISTRY_TOKEN }}
        run: |
          : "${REGISTRY:?is not set}" "${REGISTRY_USER:?is not set}" "${REGISTRY_TOKEN:?is not set}"
          docker login --username "$REGISTRY_USER" --password-stdin "${REGISTRY%%/*}" <<<"$REGISTRY_TOKEN"
          helm registry login --username "$REGISTRY_USER" --password-stdin "${REGISTRY%%/*}" <<<"$REGISTRY_TOKEN"
      - name: Publish the image
        env:
          BUILDX_BUILDER: ${{ steps.buildx.outputs.name }} # Docker's default builder supports only one platform.
        run: packaging/image.sh --platform linux/amd64,linux/arm64 --push
      - name: Publish the chart
        run: |
          packaging/chart.sh dist
          helm push dist/espresso-operator-*.tgz "oci://$REGISTRY"
