#!/usr/bin/env bash
# Records files that the devnet of record.sh does not write: record-scenario.sh BINARY SCENARIO OUTPUT.tar.zst
# README.md lists the scenarios. The script needs jq, and everything that record.sh needs.
set -euo pipefail
binary=$(realpath "$1") scenario=$2 output=$(realpath "$3") work=$(mktemp -d)
trap 'stop_all; rm -rf "$work"' EXIT
cd "$work"
mkdir -p out/net
out=$work/out/net
network=(--rpc http://127.0.0.1:8545 --deployment net/deployment.json)

start_devnet() {
  "$binary" devnet --data-dir net --json --l1-port 8545 --api-port 8770 "$@" >events &
  devnet=$!
}
stop_all() {
  jobs -p | xargs -r kill 2>/dev/null || true
  wait
}

# await COMMAND... repeats a command until it succeeds, and fails if the devnet has exited.
await() {
  until "$@" >/dev/null 2>&1; do
    kill -0 "$devnet"
    sleep 0.3
  done
}
event() { grep -q "\"event\":\"$1\"" events; }
status() { curl -sf "http://127.0.0.1:$1/v0/status" | jq -en "input | $2"; }
exited() { ! kill -0 "$1"; }
keep() { (cd net && cp -r --parents "$@" "$out"); }

stop_program() {
  local pid
  pid=$(jq "select(.event == \"process\" and .program == \"$1\").pid" events)
  kill "$pid"
  await exited "$pid"
}
stop_operator() { stop_program "operator-$1"; }
start_operator() { "$binary" operator run --config "net/operator-$1/operator.yaml" & }

# export_history NAME CONDITION exports the copy of a vault in NAME, and fails unless the export meets a jq condition.
export_history() {
  rm -f "$out/$1/protection.json"
  "$binary" keys protect export --vault "$out/$1" --keystore net/operator-0/bls.json \
    --password-file net/operator-0/bls.password --deployment net/deployment.json --out "$out/$1/protection.json" &&
    jq -e ".data[0] | $2" "$out/$1/protection.json"
}
copy_vault() { mkdir -p "$out/$1" && cp net/operator-0/data/vault/record "$out/$1"; }
save_vault() { copy_vault "$1" && export_history "$@"; }

record_signer() {
  local era_timeout='any(.signed_timeouts[]; .view == "18446744073709551615")' copies=0 era
  start_devnet --processes --signers --operators 5 --epoch-blocks 300 --view-timeout 1s
  await event started
  stop_operator 4
  stop_operator 3
  sleep 20 # Three of five operators have no quorum, but enough stake to time out the era after 20 view timeouts.
  await save_vault era-timeout "$era_timeout"
  era=$(status 8770 .era)
  start_operator 3
  local restarted=$!
  # A fallback era is too short for polling, so copy every version of the record and choose one afterward.
  until status 8770 ".era > $era + 1" >/dev/null; do
    kill -0 "$devnet"
    for _ in {1..50}; do
      cmp -s net/operator-0/data/vault/record "copy-$copies" || cp net/operator-0/data/vault/record "copy-$((++copies))"
    done
  done
  await status 8770 '.view > 3'
  kill "$restarted"
  sleep 3
  await save_vault view-timeout-after-fallback "(.signed_timeouts | length > 0) and ($era_timeout | not)"
  sleep 15
  await save_vault era-timeout-after-fallback "$era_timeout"
  stop_all
  mkdir "$out/fallback"
  for ((copies = 2; ; copies++)); do
    cp "copy-$copies" "$out/fallback/record"
    ! export_history fallback '(.era | tonumber % 2 == 1) and any(.signed_votes[]; .view == "2")' || break
  done
  keep deployment.json operator-0/{bls.json,bls.password,data/{genesis.json,evidence.fallback}}
}

# save_slasher NAME DETAIL copies the slasher's files as soon as its case has reached a step.
save_slasher() {
  until grep -qs "$2" net/slasher/data/docket; do kill -0 "$devnet"; done
  cp -r net/slasher/data "$out/$1"
}

record_fork() {
  start_devnet --fork
  await test -e net/slasher/data/docket
  save_slasher open 'proof of the certificates'
  save_slasher slashed 'slash of a chunk'
  keep deployment.json
}

# full_node NAME PORT USES_POSTGRES START_FROM KEEP
full_node() {
  cat >"net/$1.yaml" <<END
data_dir: $1
deployment: deployment.json
l1_rpc: [http://127.0.0.1:8545]
operators: [http://127.0.0.1:8770]
start_from: $4
keep: $5
postgres: {enabled: $3}
api: {listen: "127.0.0.1:$2"}
log_level: error
END
  "$binary" node --config "net/$1.yaml" &
}

# pay_builder makes a user pay a builder, which pays an operator.
pay_builder() {
  local key account
  for key in builder operator; do
    account=(--ecdsa-keystore "net/keys/$key.json" --ecdsa-password-file "net/keys/$key.password" --broadcast)
    "$binary" vouchers deposit --amount 1 "${network[@]}" "${account[@]}"
  done
  cat >net/builder.yaml <<END
deployment: deployment.json
l1_rpc: [http://127.0.0.1:8545]
operators: [http://127.0.0.1:8770]
account: {keystore: keys/builder.json, password_file: keys/builder.password}
bids: {voucher_dir: vouchers}
END
  "$binary" builder run --config net/builder.yaml &
  await "$binary" builder bid --deployment net/deployment.json "${account[@]}" --price 1000 --wait 1m 101:sell 102:buy
  "$binary" vouchers redeem --dir net/vouchers --min 0 "${network[@]}" --ecdsa-keystore net/keys/builder.json \
    --ecdsa-password-file net/keys/builder.password --broadcast
}

# save_pending_journal copies the journal of the latest background command, which is only pending for one L1 block.
save_pending_journal() {
  until cp "$(grep -rl '"seats":\[{' net/keys/espresso-journal)" "$out/pending.json" &&
    grep -q '"seats":\[{' "$out/pending.json"; do
    kill -0 $!
  done 2>/dev/null
}

record_storage() {
  local height
  start_devnet --processes --epoch-blocks 16 --da-draws 1 --load 1 --builder http://127.0.0.1:8800 --data-price 9
  await event started
  pay_builder
  "$binary" operator pod create "${network[@]}" --ecdsa-keystore net/keys/operator.json \
    --ecdsa-password-file net/keys/operator.password --broadcast &
  save_pending_journal
  wait $!
  "$binary" operator pod stake "${network[@]}" --ecdsa-keystore net/keys/operator.json \
    --ecdsa-password-file net/keys/operator.password --broadcast --deposit-data net/keys/deposit_data.json \
    --beacon http://127.0.0.1:8545
  await status 8770 '.height > 100'
  full_node node-disk 8780 false checkpoint '{blocks: 20, prune_blocks: true}'
  full_node node-postgres 8781 true checkpoint '{blocks: 20, prune_blocks: true}'
  stop_operator 1
  sed -i 's/recent_payloads:.*/recent_payloads: 1s/' net/operator-1/operator.yaml
  start_operator 1
  stop_operator 2
  echo 20 >net/retention-l1-blocks # Starting with 0.5.0, only this file can shorten the period.
  sed -i 's/^\( *\)retention_l1_blocks:.*/\1retention_l1_blocks: 20\n\1prune_blocks: true/' net/operator-2/operator.yaml
  start_operator 2
  await status 8772 .height
  echo 0 >net/retention-l1-blocks
  stop_operator 3
  mv net/operator-3/data/store removed-store
  start_operator 3
  height=$(status 8770 .height)
  await status 8773 ".height > $height + 50"
  height=$("$binary" client submit --namespace 42 --text hello --wait 1m --json | jq -s 'last.height')
  "$binary" client table "${network[@]}" --epoch $(((height - 1) / 16)) >"$out/table.json"
  await "$binary" client verify --namespace 42 --height "$height" --table "$out/table.json" --save "$out/proof.json"
  await compgen -G 'net/vouchers/collected-*'
  stop_all
  pg_dump --no-owner --no-privileges --inserts "$ESPRESSO_POSTGRES_URL" >"$out/database.sql"
  keep deployment.json operator-{1,2,3}/data/store node-disk vouchers keys
}

record_encrypted() {
  start_devnet --processes --encrypted --fair-order --epoch-blocks 16
  await event bridge
  sleep 5 # until the accepted state root is final
  cat >net/synced.yaml <<END
genesis: rollup/genesis.json
data_dir: synced/data
listen: 127.0.0.1:8650
deployment: deployment.json
l1_rpc: [http://127.0.0.1:8545]
operators: [http://127.0.0.1:8770]
sync_from: [$(jq 'select(.event == "rollup").rpc' events)]
END
  "$binary" rollup run --config net/synced.yaml 2>synced.log &
  await grep -q 'state sync finished' synced.log
  kill $!
  # The rollup node only stores the height of a decryption key until the block is final on Ethereum.
  await grep -q '"job"' net/aggregator/data/checkpoints.json
  stop_program aggregator
  "$binary" rollup send --amount 1 --to 0x70997970c51812dc3a010c7d01b50e0d17dc79c8 \
    --ecdsa-keystore net/keys/operator.json --ecdsa-password-file net/keys/operator.password --broadcast
  "$binary" rollup deposit --amount 1 --ecdsa-keystore net/keys/operator.json \
    --ecdsa-password-file net/keys/operator.password --broadcast &
  save_pending_journal
  sleep 3
  stop_all
  keep deployment.json rollup synced aggregator/data operator-0/data/store
}

# buy_reservation makes operator 0 sell a rate, and submits a transaction within it.
buy_reservation() {
  stop_operator 0
  echo 'reservations: {kb_per_second: 100, price_per_mb_gwei: 1000}' >>net/operator-0/operator.yaml
  start_operator 0
  "$binary" vouchers deposit --amount 1 "${network[@]}" --ecdsa-keystore net/keys/builder.json \
    --ecdsa-password-file net/keys/builder.password --broadcast
  cat >net/reservation.yaml <<END
deployment: deployment.json
data_dir: buyer
reservation:
  operators: [http://127.0.0.1:8770]
  kb_per_second: 20
  keystore: keys/builder.json
  password_file: keys/builder.password
  max_price_per_mb_gwei: 1000
  limit_gwei: 100000000
END
  await submit_reserved
}
submit_reserved() {
  "$binary" client submit --reservation net/reservation.yaml --namespace 42 --text hello --wait 1m &&
    jq -e '.terms | length > 0' net/operator-0/data/reservations.json
}

record_blobs() {
  local height
  start_devnet --processes --amsterdam --epoch-blocks 16 --builder http://127.0.0.1:8800 # It deploys Vouchers.
  await event started
  full_node node-disk 8780 false genesis '{namespaces: [42], blobs: true}'
  full_node node-postgres 8781 true genesis '{namespaces: [42], blobs: true}'
  "$binary" operator init --dir net/joining "${network[@]}" --socket 127.0.0.1:9470 --api-listen 127.0.0.1:8790 \
    --operator 0x70997970c51812dc3a010c7d01b50e0d17dc79c8
  buy_reservation
  "$binary" client submit --namespace 42 --text 'a blob' --blob --wait 1m "${network[@]}" &
  # A share is only pending until its reference is final, which is too short for polling.
  until cp -r net/operator-0/data/blobs "$out/pending" && compgen -G "$out/pending/*/*.pending"; do
    kill -0 $!
    rm -rf "$out/pending"
  done 2>/dev/null
  wait $!
  await compgen -G 'net/operator-0/data/blobs/*/usage'
  stop_all
  pg_dump --no-owner --no-privileges --inserts "$ESPRESSO_POSTGRES_URL" >"$out/database.sql"
  keep deployment.json l1/l1.json joining buyer node-disk operator-0/data/{blobs,reservations.json,vouchers}
}

save_disputes() { cp net/slasher/data/disputes.json copy && jq -e ".$1 | length > 0" copy && mv copy "$out/$1.json"; }

record_market() {
  start_devnet --market --for 1s
  await save_disputes cases
  await save_disputes challenges
  wait "$devnet"
  keep deployment.json market/{buyer/data,rollup-4251,seller-1/rollup}
}

# run_blob_rollup creates a rollup that uses blobs, and runs its node until it has executed a transfer.
run_blob_rollup() {
  local account=(--ecdsa-keystore net/keys/operator.json --ecdsa-password-file net/keys/operator.password --broadcast)
  local attesters
  mapfile -t attesters < <(jq -r '.stake_table[:4][] | "--attester=" + .operator' net/operator-0/data/genesis.json)
  "$binary" rollup new --blobs --chain-id 4300 --dir net/blob-rollup --deployment net/deployment.json \
    --fund "0x$(jq -r .address net/keys/operator.json)=2" "${attesters[@]}" "${account[@]}"
  "$binary" rollup run --config net/blob-rollup/rollup.yaml &
  await "$binary" rollup send --amount 1 --to 0x70997970c51812dc3a010c7d01b50e0d17dc79c8 "${account[@]}"
  kill $!
}

await_epochs() { await status 8770 ".epoch >= $(status 8770 .epoch) + $1"; }

# Operators 0 to 3 are hubs, and the other four are leaves.
record_hubs() {
  start_devnet --hubs --processes --epoch-blocks 32 --load 1 --view-timeout 1s
  await status 8777 '.role == "leaf"'
  run_blob_rollup
  await "$binary" client submit --namespace 42 --text 'a blob' --blob --wait 1m "${network[@]}"
  # These two have most of the hubs' stake, so later epochs list them as offline.
  stop_operator 2
  stop_operator 3
  await_epochs 2
  start_operator 2
  start_operator 3
  await status 8773 '.health == "healthy"'
  stop_operator 7
  mv net/operator-7/data/store removed-store
  start_operator 7
  await status 8777 ".height > $(status 8770 .height) + 40"
  stop_all
  keep .
}

record_incident() {
  local node=(--config net/operator-3/operator.yaml)
  start_devnet --processes --epoch-blocks 16
  await event started
  "$binary" devnet sign-twice "${network[@]}" --bls-keystore net/operator-3/bls.json \
    --bls-password-file net/operator-3/bls.password
  await grep -q offense net/operator-3/data/evidence.stop
  "$binary" operator acknowledge "${node[@]}"
  start_operator 3
  await grep -q boundary net/operator-3/data/evidence.stop
  stop_all
  "$binary" keys protect export "${node[@]}" --retire --out "$out/protection.json"
  keep deployment.json operator-3
}

# For this scenario, BINARY is the program in testdata/rare.
record_rare() { "$binary" "$out"; }

# For this scenario, BINARY is the test in testdata/scan.
record_scan() { RECORD_DIR=$out "$binary" -test.run TestRecordScan; }

"record_$scenario"
find out -name '*.yaml' -exec sed -i "s|$work|/devnet|" {} +
tar c -C out --exclude=beacon --hard-dereference --sort=name --owner=0 --group=0 net |
  zstd -19 --long=25 >"$output"
