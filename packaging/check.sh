#!/usr/bin/env bash
# Checks that the release is reproducible by building it in two directories, the second time without a cache. It then
# installs and removes the Debian package in a temporary root. PLATFORMS=amd64 halves the time.
set -euo pipefail
cd "$(dirname "$0")/.."
export PLATFORMS=${PLATFORMS:-amd64 arm64}
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
packaging/release.sh "$work/first"
REBUILD=1 packaging/release.sh "$work/second" > /dev/null
diff "$work/first/SHA256SUMS" "$work/second/SHA256SUMS"
echo "both builds are identical"
for arch in $PLATFORMS; do
  dpkg-deb --fsys-tarfile "$work"/first/espresso_*_"$arch".deb | tar -xO ./usr/bin/espresso > "$work/espresso"
  go version -m "$work/espresso" | grep "GOARCH=$arch" > /dev/null || { echo "the package for $arch is not" >&2; exit 1; }
done
packaging/debian/check.sh "$work"/first/espresso_*_"$(dpkg --print-architecture)".deb
