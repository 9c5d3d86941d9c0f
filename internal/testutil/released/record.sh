#!/usr/bin/env bash
# Writes the fixture of a release: record.sh BINARY OUTPUT.tar.zst
# It needs tar, zstd, curl and pg_dump, and the free ports 8545, 8770-8773, 8780 and 8781. ESPRESSO_POSTGRES_URL must
# name an empty database.
set -euo pipefail
binary=$(realpath "$1") output=$(realpath "$2") work=$(mktemp -d)
started=()
trap 'kill "${started[@]}" 2>/dev/null || true; wait; rm -rf "$work"' EXIT
cd "$work"

"$binary" devnet --data-dir net --processes --cocoa --double-sign --partner --epoch-blocks 16 --l1-block-time 500ms \
  --view-timeout 1s --checkpoint-time 3s --load 1 --tx-bytes 150000 --l1-port 8545 --api-port 8770 >devnet.log &
devnet=$!
started+=("$devnet")

# await COMMAND... repeats a command until it succeeds, and fails if the devnet has exited.
await() {
  until "$@"; do
    kill -0 "$devnet"
    sleep 0.5
  done
}
await curl -sf -o /dev/null http://127.0.0.1:8773/readyz

# full_node NAME PORT USES_POSTGRES
full_node() {
  mkdir "net/$1"
  cat >"net/$1/node.yaml" <<END
name: $1
data_dir: data
deployment: ../deployment.json
l1_rpc: [http://127.0.0.1:8545]
operators: [http://127.0.0.1:8773]
postgres: {enabled: $3}
api: {listen: "127.0.0.1:$2"}
log_level: error
END
  "$binary" node --config "net/$1/node.yaml" &
  started+=("$!")
}
full_node node-disk 8780 false
full_node node-postgres 8781 true

await grep -q 'arrived on chain' devnet.log # the transfer to the partner rollup is the last step
sleep 5
# Stop the aggregator while it posts a checkpoint. Also stop the chain, so that both full nodes reach its last block.
await grep -q '"job"' net/aggregator/data/checkpoints.json
sed -En 's/.* (aggregator|operator-[01]) is process ([0-9]+):.*/\2/p' devnet.log | xargs kill
sleep 2
kill "${started[@]}"
wait
pg_dump --no-owner --no-privileges --inserts "$ESPRESSO_POSTGRES_URL" >net/node-postgres/database.sql
find net -name '*.yaml' -exec sed -i "s|$work|/devnet|" {} + # A devnet writes these paths again when it resumes.
tar c --exclude=beacon --hard-dereference --sort=name --owner=0 --group=0 net |
  zstd --ultra -22 --long=25 >"$output"
