package compat

import "testing"

// Lost returns the errors that Check would report if old were the public names of earlier releases.
func (l List) Lost(old []Entry) []string { return l.lost(old) }

// Recorded returns the public names that earlier releases had, with their types.
func (l List) Recorded(t *testing.T) []Entry { return l.recorded(t) }
