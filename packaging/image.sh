#!/bin/sh
# Builds the container image, and tags it with the version that the Helm chart names. It also tags it with "latest",
# unless the image is for a registry and a newer version has a Git tag.
#   [REGISTRY=registry.example.org/team] packaging/image.sh [OPTIONS FOR docker build]
set -eu
cd "$(dirname "$0")/.."
image=${REGISTRY:+$REGISTRY/}espresso
version=$(sed -n 's/^appVersion: "\(.*\)"$/\1/p' packaging/helm/espresso-operator/Chart.yaml)
released=$(git tag --list 2>/dev/null | sed -n 's/^v\([0-9.]*\)$/\1/p')
newest=$(printf '%s\n' "$released" "$version" | sort -V | tail -n 1)
if [ -z "${REGISTRY:-}" ] || [ "$newest" = "$version" ]; then
  set -- --tag "$image:latest" "$@"
fi
# The binary appends the commit to its version, unless the commit has a tag.
docker build --file packaging/docker/Dockerfile --tag "$image:$version" \
  --build-arg "VERSION=$(git describe --tags --exact-match --match 'v[0-9]*' 2>/dev/null)" \
  --build-arg "COMMIT=$(git rev-parse HEAD 2>/dev/null)" \
  --build-arg "DATE=$(TZ=UTC git show -s --format=%cd --date=format-local:%Y-%m-%dT%H:%M:%SZ HEAD 2>/dev/null)" "$@" .
