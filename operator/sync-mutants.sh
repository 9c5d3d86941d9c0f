#!/usr/bin/env bash
# Turns off one sync at a time, and fails unless a fixed seed of the simulation of whole nodes finds a signature for data
# that is not durable. All changes are compiled into one binary, and the variable MUTANT selects one of them.
# Usage: sync-mutants.sh [NAME...]
set -euo pipefail
cd "$(dirname "$0")"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
names=()

# mutant NAME FILE CALL wraps the first occurrence of CALL, which must return only an error, so that NAME skips it.
mutant() { replace "$1" "$2" "$3" "unless(\"$1\", func() error { return $3 })"; }

# replace NAME FILE OLD NEW replaces the first occurrence of OLD in a copy of FILE.
replace() {
  local dir text
  dir=$(dirname "$2")
  mkdir -p "$work/src/$dir"
  text=$(cat "$work/src/$2" 2>/dev/null || cat "$2")
  [[ $text == *"$3"* ]] || { echo "$1: $2 does not contain $3" >&2; exit 1; }
  printf '%s\n' "${text/"$3"/"$4"}" >"$work/src/$2"
  cat >"$work/src/$dir/mutant.go" <<GO
$(grep -m 1 '^package ' "$2")

import "os"

func is(name string) bool { return os.Getenv("MUTANT") == name }

func unless(name string, f func() error) error {
	if is(name) {
		return nil
	}
	return f()
}
GO
  names+=("$1")
}

mutant vault-record vault/recordfile.go 'r.file.Sync()'
mutant vault-directory vault/recordfile.go 'r.disk.SyncDir()'
replace voted-block store/block.go 'commit(b, pebble.Sync)' 'commit(b, &pebble.WriteOptions{Sync: !is("voted-block")})'
mutant store-log store/store.go 's.db.LogData(nil, pebble.Sync)'
mutant bulk-file store/unsynced.go 's.bulk.sync()'
mutant bulk-directory store/bulk.go 'b.syncPath(b.dir)'
mutant linked-directory store/linked.go 'dir.Sync()'
mutant soundness soundness.go 's.n.disk.Sync()'
mutant da-committee availability/dispatch.go 'd.cfg.Sync()'
mutant batch-file batches/disk.go 'd.file.SyncData()'
mutant batch-directory batches/disk.go 'd.sync(d.dir)'
mutant blob-directory internal/blobs/store.go 'atomicfile.SyncDir(s.dir)'
replace blob-file internal/blobs/store.go 'return atomicfile.Write(' \
  'write := atomicfile.Write; if is("blob-file") { write = os.WriteFile }; return write('

entries=$(cd "$work/src" && find . -type f | sed "s#^\./\(.*\)#\"$OLDPWD/\1\": \"$work/src/\1\"#" | paste -sd, -)
echo "{\"Replace\": {$entries}}" >"$work/overlay.json"
go test -c -vet=off -overlay "$work/overlay.json" -o "$work/test" ./internal/simulation

status=0
[ $# -eq 0 ] || names=("$@")
for name in "${names[@]}"; do
  for size in slow full; do # The short seeds find most mutants.
    MUTANT=$name TEST_SIZE=$size "$work/test" -test.failfast -test.run '^TestWholeNodeSimulation$' >"$work/log" 2>&1 || break
  done
  if found=$(grep -m 1 -E -o 'after .* (before that is durable|before its vault has that on disk)' "$work/log"); then
    echo "$name: found by $(grep -m 1 -E -o 'seed [0-9]+ failed' "$work/log" | cut -d' ' -f1,2) ${found:0:100}"
  else
    echo "$name: NOT FOUND $(grep -m 1 FAULT "$work/log" || true)"
    status=1
  fi
done
exit $status
