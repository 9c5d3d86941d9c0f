// Package doctor implements `espresso operator doctor`, which diagnoses problems with an operator's setup. It checks
// the clock, disk, memory, Ethereum endpoints, BLS key, safety record, registration, peer connectivity and release.
//
// It sends no transactions and signs nothing. It works before the operator is registered, and whether or not the node
// is running. If the node is running, the doctor queries it instead of opening the key, the slashing protection
// database and the ports, which only one process can hold. Each check produces a Finding with a remedy, or with the
// reason why the check could not run.
//
// The doctor only contacts the configured Ethereum endpoints, signer and API, and the operators in the stake table. It
// does not use a time server.
package doctor
