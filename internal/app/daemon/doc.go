// Package daemon assembles and runs each long-running service from its configuration file, such as the operator node,
// the aggregator or the signer. It loads the keys, connects to Ethereum, waits for the chain to start, and then runs
// the service until its context ends.
package daemon

// InputError is an error that the user can fix, such as an invalid file or an unregistered key. Its message explains
// how.
type InputError struct{ Err error }

// Error implements error.
func (e InputError) Error() string { return e.Err.Error() }

// Unwrap returns the underlying error.
func (e InputError) Unwrap() error { return e.Err }
