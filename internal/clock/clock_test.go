package clock_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/internal/clock"
)

func TestSleepEndsWithItsContext(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	if err := clock.Sleep(ctx, time.Nanosecond); err != nil {
		t.Fatal(err)
	}
	ended := make(chan error)
	go func() { ended <- clock.Sleep(ctx, time.Hour) }()
	cancel()
	if err := <-ended; !errors.Is(err, context.Canceled) {
		t.Fatalf("a cancelled sleep says %v", err)
	}
	if err := clock.Sleep(ctx, 0); !errors.Is(err, context.Canceled) {
		t.Fatalf("no wait at all says %v", err)
	}
}
