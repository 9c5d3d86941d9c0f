// Package clock provides a sleep that a context can cancel.
package clock

import (
	"context"
	"time"
)

// Sleep waits for d. If ctx ends first, it returns the context's error. If d is not positive, it returns ctx.Err()
// immediately.
func Sleep(ctx context.Context, d time.Duration) error {
	if d <= 0 {
		return ctx.Err()
	}
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-timer.C:
		return nil
	}
}
