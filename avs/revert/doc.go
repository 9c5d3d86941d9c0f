// Package revert translates contract reverts into error messages that explain the cause and the remedy.
//
// EigenLayer's contracts and this project's contracts revert with custom errors, which Ethereum nodes report as hex
// data. Explain extracts that data from an RPC error, decodes it with the ABIs of all contracts that operators,
// aggregators and slashers call, and adds a message from the tables in this package. A test checks that every custom
// error in those ABIs has a message.
//
// An error without revert data is returned unchanged, unless it is a well-known rejection by an Ethereum node. An
// unknown selector is reported as unknown.
//
// The package is stateless and safe for concurrent use.
package revert
