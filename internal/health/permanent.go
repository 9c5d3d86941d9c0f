package health

import "errors"

type permanentError struct{ error }

func (e permanentError) Unwrap() error { return e.error }

// Permanent marks an error that neither waiting nor a restart can fix. A service that returns it exits with code 1.
func Permanent(err error) error { return permanentError{err} }

// IsPermanent reports whether err wraps a result of Permanent.
func IsPermanent(err error) bool { return errors.As(err, new(permanentError)) }
