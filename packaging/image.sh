#!/bin/sh
# Builds the container image, and tags it with "latest" and with the version that the Helm chart names.
#   [REGISTRY=registry.example.org/team] packaging/image.sh [OPTIONS FOR docker build]
set -eu
cd "$(dirname "$0")/.."
image=${REGISTRY:+$REGISTRY/}espresso
version=$(sed -n 's/^appVersion: "\(.*\)"$/\1/p' packaging/helm/espresso-operator/Chart.yaml)
# The binary reports the commit as its version, unless the commit has a tag.
docker build --file packaging/docker/Dockerfile --tag "$image:$version" --tag "$image:latest" \
  --build-arg "VERSION=$(git describe --tags --exact-match --match 'v[0-9]*' 2>/dev/null)" \
  --build-arg "COMMIT=$(git rev-parse HEAD 2>/dev/null)" \
  --build-arg "DATE=$(TZ=UTC git show -s --format=%cd --date=format-local:%Y-%m-%dT%H:%M:%SZ HEAD 2>/dev/null)" "$@" .
