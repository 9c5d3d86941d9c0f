#!/usr/bin/env bash
# Shows how a mesh of real processes behaves during and after five minutes with too little CPU time.
# Usage: bench/starve.sh BINARY [OPERATORS] [BUSY_LOOPS]
#
# During the overload, all operators share one core with the busy loops. The script exits with the result of the
# devnet's own verification. It needs Linux, curl, jq and taskset, and the ports from 18770 on.
set -euo pipefail
binary=$1 operators=${2:-32} loops=${3:-32} port=18770
work=$(mktemp -d)
trap 'jobs -p | xargs -r kill 2>/dev/null || true; wait; rm -rf "$work"' EXIT

"$binary" devnet --processes --operators "$operators" --load 2 --api-port "$port" --until-file "$work/end" \
  --view-timeout 4s --l1-block-time 12s >"$work/log" 2>&1 &
devnet=$!

# statuses prints the status of each operator that responds.
statuses() {
  curl --silent --no-progress-meter --parallel --parallel-immediate --max-time 9 \
    "http://127.0.0.1:[$port-$((port + operators - 1))]/v0/status" || true
}

# report PHASE SECONDS prints the state of the network about every 10 seconds.
report() {
  for ((began = SECONDS; SECONDS < began + $2; )); do
    sleep 10
    statuses | jq -rs --arg at "$1 $((SECONDS - began)) s" '"\($at): \(length) respond, " +
      "heights \(map(.height) | min) to \(map(.height) | max), epoch and era \(map([.epoch, .era]) | max), " +
      "\(map(.transactions) | max) transactions, at least \(map(.peers) | min) peers"'
  done
}

# pin CORES moves all operators to the given cores.
pin() {
  for pid in $(pgrep --parent "$devnet" --full ' operator '); do taskset -apc "$1" "$pid" >/dev/null; done
}

until [ "$(statuses | jq -s 'map(select(.transactions > 0)) | length')" = "$operators" ]; do
  kill -0 "$devnet" || { cat "$work/log"; exit 1; }
  sleep 5
done
report before 60

cores=$(taskset -pc $$ | sed 's/.*: //') busy=()
pin "${cores%%[,-]*}"
for ((i = 0; i < loops; i++)); do
  taskset -c "${cores%%[,-]*}" sh -c 'while :; do :; done' &
  busy+=($!)
done
report during 300

((loops == 0)) || kill "${busy[@]}"
pin "$cores"
report after 180

touch "$work/end"
status=0
wait "$devnet" || status=$?
tail "$work/log"
exit "$status"
