package diskwatch

import (
	"context"
	"fmt"
	"runtime/debug"
	"time"
)

const (
	// grace is how long Await waits for a call while the disk is stalled.
	grace = 500 * time.Millisecond
	// maxAbandoned limits the goroutines that a long stall accumulates.
	maxAbandoned = 16
)

// Await returns the result of call. If a disk of ctx's service stalls and call does not return, Await returns the error
// of Check instead, and leaves call running. It is for work that must finish during a stall, although it may read the
// disk or need a lock that a blocked write holds. The end of ctx has no effect. A panic of call continues in the
// caller, where an HTTP server can recover from it.
func Await[T any](ctx context.Context, call func() T) (result T, err error) {
	w := watchOf(ctx)
	if w == nil {
		return call(), nil
	}
	if p := w.worst(); p != nil && p.stalled > 0 && w.abandoned.Load() >= maxAbandoned {
		return result, p
	}
	done, panicked := make(chan T, 1), ""
	go func() {
		var returned T
		defer func() {
			if v := recover(); v != nil {
				panicked = fmt.Sprintf("%v\n\n%s", v, debug.Stack())
			}
			done <- returned
		}()
		returned = call()
	}()
	ticker := time.NewTicker(grace)
	defer ticker.Stop()
	for {
		select {
		case result = <-done:
			if panicked != "" {
				panic(panicked) //nolint:forbidigo // It continues the panic of call.
			}
			return result, nil
		case <-ticker.C:
		}
		if p := w.worst(); p != nil && p.stalled > 0 {
			w.abandoned.Add(1)
			go func() {
				<-done
				w.abandoned.Add(-1)
			}()
			return result, p
		}
	}
}
