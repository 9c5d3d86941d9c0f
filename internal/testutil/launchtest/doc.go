// Package launchtest runs the commands of docs/admin/launch.md, docs/rollups/rollups.md and
// docs/start/replacing-devnet.md with the built binary, and checks their output and their effect on Ethereum. It
// contains only tests. Run them with `make launch-test`, `make rollup-test` and `make replace-test`.
// `make encryption-test` uses the same binary to test encrypted transactions while processes fail, and `make soak-test`
// checks that operators do not leak resources. `make op-test` runs docs/rollups/op-stack.md with the OP Stack's
// programs, which testdata/opstack pins.
package launchtest
