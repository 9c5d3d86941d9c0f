// Package launchtest runs the commands of docs/launch.md with the built binary, and checks their output and their
// effect on Ethereum. It contains only tests. Run them with `make launch-test`.
package launchtest
