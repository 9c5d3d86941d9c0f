//go:build !unix

package main

import "context"

// followLogSignal does nothing: there is no such signal here.
func followLogSignal(context.Context) {}

// handleHangup does nothing, because this platform has no SIGHUP.
func handleHangup(context.Context, func()) {}
