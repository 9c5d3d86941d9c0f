#!/bin/sh
# Removes one safeguard at a time from the contracts, and fails unless the coalition's invariants (C15 to C17 in
# docs/internals/verification.md) find the resulting fault. Run `build.sh --check` first, because it writes the initial
# state.
set -eu
cd "$(dirname "$0")"
forge=$(echo "$PWD"/node_modules/@foundry-rs/forge-*/bin/forge)
work=$(mktemp -d)
trap 'rm -rf "$work" out/mutant.json' EXIT
cp foundry.toml solc.js "$work"
ln -s "$PWD/node_modules" "$work"
status=0

# mutant DESCRIPTION CONTRACT FILE SED-SCRIPT EXPECTED-FAILURE
mutant() {
  rm -rf "$work/src" "$work/failures"
  cp -R src "$work"
  sed "$4" "src/$3" >"$work/src/$3"
  if cmp -s "src/$3" "$work/src/$3"; then
    echo "$1: the change does not apply to $3" >&2
    exit 1
  fi
  (cd "$work" && $forge build --quiet "src/$2.sol")
  cp "$work/out/$2.sol/$2.json" out/mutant.json
  env "MUTANT_$2=out/mutant.json" FOUNDRY_INVARIANT_SHRINK_RUN_LIMIT=0 \
    FOUNDRY_INVARIANT_FAILURE_PERSIST_DIR="$work/failures" \
    "$forge" test --match-test invariantOffendersPay >"$work/log" 2>&1 || true
  if grep -q "FAIL.*$5" "$work/log"; then
    echo "found: $1 ($(grep -o 'runs: [0-9]*' "$work/log" | head -1))"
  else
    echo "NOT FOUND: $1"
    cat "$work/log"
    status=1
  fi
}

mutant "deallocating stake has weight" EspressoAVS EspressoAVS.sol \
  's/type(uint32).max/uint32(block.number)/' "C16: a fork cost less"
mutant "stake that left set 1 has weight" EspressoAVS EspressoAVS.sol '/set.id != 0 &&/d' "C16: a fork cost less"
mutant "tables need no audit" EquivocationSlasher slashing/Cases.sol '/AUDITOR.trusted/d' "C15"
mutant "the audit only checks sums" EquivocationSlasher slashing/TableAuditor.sol '/require(proven/d' "C15"
mutant "a resume replaces a known table" StrictLightClient LightClient.sol '/require.*TableChanged/d' \
  "C16: the evidence"
mutant "checkpoints need no consistency proof" StrictLightClient light/Checkpoints.sol '/checkExtends/d' "C17"
exit $status
