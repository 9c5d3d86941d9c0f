// Package bridge implements the commands that use a rollup's contract on Ethereum (docs/rollups/bridge.md): deposits,
// forced transactions, withdrawals, the attester service, and the replacement of attesters.
//
// It supports both contracts. RollupBridge is the current one. Rollup is its predecessor, whose attesters are fixed.
package bridge
