// Package launchtest runs the commands of docs/launch.md and docs/rollups.md with the built binary, and checks their
// output and their effect on Ethereum. It contains only tests. Run them with `make launch-test` and `make rollup-test`.
package launchtest
