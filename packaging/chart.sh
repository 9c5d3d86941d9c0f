#!/bin/sh
# Packages the Helm chart into the directory OUT, with the image that image.sh builds for the same registry.
#   REGISTRY=registry.example.org/team packaging/chart.sh OUT
set -eu
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
chart=$(dirname "$0")/helm/espresso-operator
cp -r "$chart" "$work/chart"
sed "s|^  repository: espresso\$|  repository: ${REGISTRY:?}/espresso|" "$chart/values.yaml" > "$work/chart/values.yaml"
helm package --destination "$1" "$work/chart"
