// Package contracts contains the Solidity sources (src) and their compiled output (artifacts and bindings). Its tests
// run them against the real EigenLayer core on an embedded Ethereum node. README.md describes each contract.
//
// The package exports nothing. Use contracts/calldata to prepare arguments, and contracts/bindings to make calls.
package contracts
