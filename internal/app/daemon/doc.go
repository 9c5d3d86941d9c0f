// Package daemon runs each program of the product from its configuration file: it reads the keys, connects to Ethereum,
// waits for the start of the chain, and then runs the operator's node, the aggregator, the slasher, the relay, the
// builder or the signer until its context ends.
package daemon

// InputError is a fault that the user can mend: a file, an address, a key that is not registered. Its text says how.
type InputError struct{ Err error }

// Error implements error.
func (e InputError) Error() string { return e.Err.Error() }

// Unwrap gives the fault itself.
func (e InputError) Unwrap() error { return e.Err }
