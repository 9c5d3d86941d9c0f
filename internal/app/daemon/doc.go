// Package daemon assembles and runs each long-running service from its configuration file, such as the operator node,
// the aggregator or the signer. It loads the keys, connects to Ethereum, waits for the chain to start, and then runs
// the service until its context ends. Run is the life cycle that all services share.
package daemon

import (
	"errors"

	"github.com/espresso-avs/espresso/internal/health"
)

// InputError is an error that the user can fix, such as an invalid file or an unregistered key. Its message explains
// how.
type InputError struct{ Err error }

// Error implements error.
func (e InputError) Error() string { return e.Err.Error() }

// Unwrap returns the underlying error.
func (e InputError) Unwrap() error { return e.Err }

// RuntimeError is an error that ended a service after it had accepted its input and started. A restart may fix it.
type RuntimeError struct{ Err error }

// Error implements error.
func (e RuntimeError) Error() string { return e.Err.Error() }

// Unwrap returns the underlying error.
func (e RuntimeError) Unwrap() error { return e.Err }

// needsUser reports whether neither waiting nor a restart can fix err.
func needsUser(err error) bool { return errors.As(err, new(InputError)) || health.IsPermanent(err) }
