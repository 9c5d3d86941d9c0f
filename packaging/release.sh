#!/usr/bin/env bash
# Builds a release from the current commit: a tar.gz with the static binary and a Debian package for each platform, a
# CycloneDX list of the linked modules and their licenses, and SHA256SUMS. The output is reproducible on any machine
# with GNU tar.
#   packaging/release.sh [OUT]        dist/ by default; PLATFORMS="amd64 arm64"
set -euo pipefail
cd "$(dirname "$0")/.."
out=$(realpath -m "${1:-dist}")
export LC_ALL=C TZ=UTC
umask 022
COMMIT=$(git rev-parse HEAD)
DATE=$(git show -s --format=%cd --date=format-local:%Y-%m-%dT%H:%M:%SZ HEAD)
SOURCE_DATE_EPOCH=$(git show -s --format=%ct HEAD)
# The version is the tag, or Go's pseudo-version for an untagged commit.
VERSION=$(git describe --tags --exact-match --match 'v[0-9]*' 2>/dev/null ||
  git show -s --format=v0.0.0-%cd-%H --date=format-local:%Y%m%d%H%M%S HEAD | cut -c 1-34)
go test -count 1 -run TestVersionsOfAllArtifactsAreEqual ./packaging >&2

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
git clone -q --depth 1 "file://$PWD" "$work" # Use only committed files.
mkdir -p "$out"
cd "$work"
GOTOOLCHAIN=go$(sed -n 's/^go //p' go.mod)
export COMMIT DATE SOURCE_DATE_EPOCH VERSION GOTOOLCHAIN

tool() { env -u GOARCH GOFLAGS="-trimpath -buildvcs=false" go tool -modfile=packaging/tools/go.mod "$@"; }

packaging/build.sh host # Build for this machine.
./host __man | gzip -9n > espresso.1.gz
gzip -9n < CHANGELOG.md > changelog.gz
find docs config-files -name '*_test.go' -delete
packaging/configure.sh "$work/etc" /run/credentials/espresso-PROGRAM.service/
find . -name .git -prune -o -exec touch -d "@$SOURCE_DATE_EPOCH" {} + # nfpm preserves the timestamps of trees.
for GOARCH in ${PLATFORMS:-amd64 arm64}; do
  export GOARCH
  name=espresso_${VERSION}_linux_$GOARCH
  GOOS=linux packaging/build.sh "$name/espresso"
  cp -r LICENSE README.md CHANGELOG.md docs config-files cmd/espresso/completion "$name"
  tar -c --sort=name --format=gnu --owner=0 --group=0 --numeric-owner --mtime="@$SOURCE_DATE_EPOCH" "$name" |
    gzip -9n > "$out/$name.tar.gz"
  ln -f "$name/espresso" espresso
  ARCH=$GOARCH tool nfpm package --config packaging/debian/nfpm.yaml --packager deb --target "$out/"
done
tool cyclonedx-gomod app -json -licenses -std -noserial -notimestamp -main cmd/espresso \
  -output "$out/espresso_$VERSION.cdx.json" .
cd "$out"
sha256sum espresso_* > SHA256SUMS
cat SHA256SUMS
