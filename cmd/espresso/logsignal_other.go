//go:build !unix

package main

import "context"

// followLogSignal does nothing, because this platform has no SIGUSR1.
func followLogSignal(context.Context) {}

// handleHangup does nothing, because this platform has no SIGHUP.
func handleHangup(context.Context, func()) {}
