#!/bin/sh
# build.sh            Compile the contracts, and write artifacts/ and bindings/.
# build.sh DIR        Write them below DIR instead.
# build.sh --check    Compile, and fail if the committed files differ. Then run the formatter, the linters, the SMT
#                     checker, the storage layout check and the Foundry tests. If all pass, write checked.txt.
# build.sh --unchanged
#                     Fail unless the sources and the generated files are those that last passed --check.
set -eu
cd "$(dirname "$0")"

# fingerprint prints one hash of everything that --check compiles or compares.
fingerprint() {
  {
    find src test artifacts bindings testdata/storage-layout.txt testdata/vectors.json forge_test.go fixture_test.go \
      ./*.js build.sh foundry.toml .solhint.json package-lock.json ../tools/go.mod -type f | LC_ALL=C sort |
      while read -r file; do echo "$file $(git hash-object "$file")"; done
    grep eigenlayer-contracts ../go.mod
  } | git hash-object --stdin
}
checked=$(fingerprint)
if [ "${1:-}" = --unchanged ]; then
  [ "$checked" = "$(cat checked.txt)" ]
  exit
fi

[ -d node_modules/solhint ] || npm ci --no-audit --no-fund
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
forge=$(echo node_modules/@foundry-rs/forge-*/bin/forge)
[ -x "$forge" ] || { echo "forge is not available from npm for this platform; build on linux-amd64 or darwin-arm64" >&2; exit 1; }
target=${1:-$PWD}
[ "$target" = --check ] && target=$work/new
mkdir -p "$target/artifacts" "$target/bindings"
target=$(cd "$target" && pwd)

$forge build --quiet src
node artifacts.js out "$target/artifacts" "$work/combined.json"
(cd .. && go tool -modfile=tools/go.mod abigen --combined-json "$work/combined.json" --pkg bindings --out "$target/bindings/bindings.go")
chmod 644 "$target/bindings/bindings.go"

if [ "${1:-}" = --check ]; then
  diff -rq artifacts "$target/artifacts"
  diff -rq bindings "$target/bindings"
  $forge fmt --check
  node_modules/.bin/solhint --max-warnings 0 'src/**/*.sol'
  node smt.js
  node layout.js | diff - testdata/storage-layout.txt
  # Generate the initial state of the invariant tests: the real EigenLayer core, our contracts and some operators.
  (cd .. && FORGE_WORLD="$PWD/contracts/out/world" go test -count 1 -run '^TestForgeWorld$' ./contracts)
  (cd .. && CONTRACTS_VECTORS=${CONTRACTS_VECTORS:-10000} go test -count 1 -run '^TestGoAndSolidityAgree$' ./contracts)
  $forge test
  $forge lint --quiet --deny warnings # This runs last, because it leaves a build cache without the tests.
  echo "$checked" >checked.txt
fi
