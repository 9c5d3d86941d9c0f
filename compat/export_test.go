package compat

import "testing"

// Lost returns the errors that Check would report if old were the recorded entries.
func (l List) Lost(old []Entry) []string { return l.lost(old) }

// Recorded returns the entries of earlier releases.
func (l List) Recorded(t *testing.T) []Entry { return l.recorded(t) }
