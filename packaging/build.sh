#!/bin/sh
# Builds a release binary. It is static, and reproducible for the same source and Go version.
#   VERSION=v1.0.0 COMMIT=… DATE=2026-12-24T10:00:00Z packaging/build.sh OUT
# REBUILD=1 ignores the build cache.
set -eu
about=github.com/espresso-avs/espresso/internal/build
unset GOFLAGS GOEXPERIMENT GODEBUG # Local settings must not affect the build.
export CGO_ENABLED=0 GOAMD64=v1 GOARM64=v8.0 GOWORK=off
go build ${REBUILD:+-a} -trimpath -buildvcs=false -mod=readonly -o "$1" -ldflags "-s -w -buildid= \
  -X $about.release=${VERSION:-} -X $about.commit=${COMMIT:-} -X $about.date=${DATE:-}" ./cmd/espresso
