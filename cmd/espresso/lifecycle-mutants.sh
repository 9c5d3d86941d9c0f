#!/usr/bin/env bash
# Puts one mistake at a time into the operator commands, and fails unless a fixed seed of the life cycle test reports
# it. All changes are compiled into one binary, and the variable MUTANT selects one of them.
# Usage: lifecycle-mutants.sh [NAME...]
set -euo pipefail
cd "$(dirname "$0")/../.."
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
names=()
declare -A faults

# mutant NAME FAULT starts a mutant, which the test must report with a message that matches the pattern FAULT.
mutant() {
  name=$1
  names+=("$name")
  faults[$name]=$2
}

# replace FILE OLD NEW replaces the first occurrence of OLD in a copy of FILE. In NEW, MUTATED is true if the current
# mutant is selected.
replace() {
  local dir text new=${3//MUTATED/isMutant(\"$name\")}
  dir=$(dirname "$1")
  mkdir -p "$work/src/$dir"
  text=$(cat "$work/src/$1" 2>/dev/null || cat "$1")
  [[ $text == *"$2"* ]] || { echo "$name: $1 does not contain $2" >&2; exit 1; }
  printf '%s\n' "${text/"$2"/"$new"}" >"$work/src/$1"
  cat >"$work/src/$dir/mutant.go" <<GO
$(grep -m 1 '^package ' "$1")

import "os"

func isMutant(name string) bool { return os.Getenv("MUTANT") == name }
GO
}

# prepend FILE OLD STATEMENT lets the current mutant run STATEMENT before OLD.
prepend() { replace "$1" "$2" "if MUTATED { $3 }; $2"; }

position=internal/eth/position

# A deposit counts the tokens that a slash has taken. The status stays correct.
mutant slashed-deposit 'less than that own stake remains'
prepend $position/amount.go 'if missing.Sign() < 0 ||' 'missing.Sub(target, s.Tokens(s.DepositShares))'

# A command acts on the first strategy, even if the stake is in another one.
mutant first-strategy 'deallocate.*no strategy that holds the stake'
prepend $position/choose.go 'return prefer(p.InScope(scope), Slot.hasAllocatedStake, Slot.Allocated,' \
  'return p.InScope(scope)'

# The status only suggests the withdrawal once the slashable window has ended.
mutant late-withdrawal 'the steps to withdraw took'
prepend $position/nextsteps/withdraw.go 'switch {' \
  'if block := l.releaseBlock(0); block > 0 { own = nil; defer l.add(Step{Text: "wait", From: block}) }'

# Leaving keeps the stake allocated.
mutant kept-allocation 'stays allocated|is still allocated'
prepend avs/enroll/leave.go 'if d.Deallocate {' 'd.Deallocate = false'

# A registration only counts the weight in set 0.
mutant only-set-zero 'register.*(failed|was rejected although).*the AVS requires'
prepend avs/enroll/checks.go 'if j.Weight() < v.Required() {' 'j.InSetOne = v.Sets[1].Member'

entries=$(cd "$work/src" && find . -type f | sed "s#^\./\(.*\)#\"$OLDPWD/\1\": \"$work/src/\1\"#" | paste -sd, -)
echo "{\"Replace\": {$entries}}" >"$work/overlay.json"
go test -c -vet=off -overlay "$work/overlay.json" -o "$work/test" ./cmd/espresso
cd cmd/espresso

status=0
[ $# -eq 0 ] || names=("$@")
for name in "${names[@]}"; do
  MUTANT=$name TEST_SIZE=slow "$work/test" -test.failfast -test.run '^TestOperatorLifeCycle$' >"$work/log" 2>&1 || true
  found=$(grep -m 1 -o 'FAULT.*' "$work/log" || true)
  if [[ $found =~ ${faults[$name]} ]]; then
    echo "$name: found by $(grep -m 1 -E -o 'seed [0-9]+ failed' "$work/log" | cut -d' ' -f1,2): ${found:7:160}"
  else
    echo "$name: NOT FOUND ${found:0:160}"
    status=1
  fi
done
exit $status
