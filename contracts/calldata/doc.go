// Package calldata converts protocol values into arguments for our contracts. These include the hashed fields of
// blocks, certificates with their multiproofs, slashing evidence in canonical order, and hash-to-curve hints that save
// gas.
//
// The package neither verifies nor sends anything. Callers such as the aggregator and the slasher verify their input
// first, and the contracts revert on invalid input. All functions are pure and safe for concurrent use.
package calldata
