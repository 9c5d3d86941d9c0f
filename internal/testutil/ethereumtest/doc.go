// Package ethereumtest runs the commands of docs/operators/operator.md and docs/operators/eigenpods.md against stock
// geth and Lodestar's implementation of the beacon chain. It contains only tests. Run them with `make ethereum-test`.
// docs/internals/ethereum-test.md describes which parts are real.
package ethereumtest
