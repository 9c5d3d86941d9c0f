#!/bin/sh
# Removes one safeguard at a time from the contracts, and fails unless random calls then break the expected invariants
# (C15 to C21 and B1 to B4 in docs/internals/verification.md). Run `build.sh --check` first, because it writes the
# initial state.
# Usage: mutants.sh [PATTERN]    PATTERN selects the mutants by their description.
set -eu
cd "$(dirname "$0")"
forge=$(echo "$PWD"/node_modules/@foundry-rs/forge-*/bin/forge)
work=$(mktemp -d)
trap 'rm -rf "$work" out/mutant.json' EXIT
cp foundry.toml solc.js "$work"
ln -s "$PWD/node_modules" "$work"
pattern=${1:-.}
runs=${FOUNDRY_INVARIANT_RUNS:-2048}
status=0

# mutant DESCRIPTION CONTRACT FILE SED-SCRIPT EXPECTED-FAILURE...
mutant() {
  description=$1 contract=$2 file=$3 change=$4
  shift 4
  echo "$description" | grep -Eq "$pattern" || return 0
  rm -rf "$work/src"
  cp -R src "$work"
  sed "$change" "src/$file" >"$work/src/$file"
  if cmp -s "src/$file" "$work/src/$file"; then
    echo "$description: the change does not apply to $file" >&2
    exit 1
  fi
  (cd "$work" && $forge build --quiet "$(find src -name "$contract.sol")")
  cp "$work/out/$contract.sol/$contract.json" out/mutant.json
  for failure in "$@"; do search; done
}

# search runs one campaign against the mutant. It ignores all failures but the expected one.
search() {
  case $failure in
  B*) campaign=test/bridge/Trust.t.sol ;;
  *) campaign=test/coalition/Coalition.t.sol ;;
  esac
  rm -rf "$work/failures"
  env "MUTANT_$contract=out/mutant.json" ONLY_FAILURE="$failure" FOUNDRY_INVARIANT_RUNS="$runs" \
    FOUNDRY_INVARIANT_SHRINK_RUN_LIMIT=0 FOUNDRY_INVARIANT_FAILURE_PERSIST_DIR="$work/failures" \
    "$forge" test --match-path $campaign --match-test '^invariant' >"$work/log" 2>&1 || true
  if grep -q "FAIL.*$failure" "$work/log"; then
    echo "found: $description ($failure; $(grep -o 'runs: [0-9]*' "$work/log" | head -1))"
  else
    echo "NOT FOUND: $description ($failure)"
    cat "$work/log"
    status=1
  fi
}

mutant "deallocating stake has weight" EspressoAVS EspressoAVS.sol \
  's/type(uint32).max/uint32(block.number)/' "C16: a fork cost less"
mutant "stake that left set 1 has weight" EspressoAVS EspressoAVS.sol '/set.id != 0 &&/d' "C16: a fork cost less"
mutant "retiring a strategy lowers its multiplier" EspressoAVS EspressoAVS.sol \
  's/emit StrategyRetired(/if (retired_) _setMultiplier(strategy, 1); &/' "C20"

mutant "tables need no audit" EquivocationSlasher slashing/Cases.sol '/AUDITOR.trusted/d' "C15"
mutant "the audit only checks sums" EquivocationSlasher slashing/TableAuditor.sol '/require(proven/d' "C15"
mutant "only the light client's tables are evidence" EquivocationSlasher slashing/TableAuditor.sol \
  '/admitted.* = true;/d' "C16: the evidence"
mutant "an escalation needs no third" EquivocationSlasher slashing/CaseVerifier.sol \
  's/slasher.contradicted(c.table, c.digestA)/true/' "C18: an accident cost more" "C19"
mutant "an escalation accepts any admitted table" EquivocationSlasher slashing/CaseVerifier.sol '/require(auditor\.stands(/d' \
  "C18: an accident cost more"
mutant "a proven fork expires" EquivocationSlasher slashing/Cases.sol \
  's/if (c.kind != Offences.FORK) checkAge/checkAge/' "C18: an accident cost everything"

mutant "a resume replaces a known table" StrictLightClient LightClient.sol '/require.*TableChanged/d' \
  "C16: the evidence"
mutant "checkpoints need no consistency proof" StrictLightClient light/Checkpoints.sol '/checkExtends/d' "C17"
mutant "openings need no consistency proof" StrictLightClient light/Checkpoints.sol \
  's/Finality.checkExtends/if (c.child.slot.epoch == c.parent.slot.epoch) &/' "C17"
mutant "old blocks need no delay" StrictLightClient light/Checkpoints.sol '/require.*OldBlockTooSoon/d' "C21: old"

mutant "an attester's weight follows its stake" RollupBridge rollup/AttesterSet.sol \
  's/sum += caps\[i\]/sum += AVS.weights(members)[i] < caps[i] ? AVS.weights(members)[i] : caps[i]/' "B1" "B3"
exit $status
