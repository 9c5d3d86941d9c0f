package backoff_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/internal/backoff"
)

func TestBackoffDoublesUpToTheLimit(t *testing.T) {
	b := backoff.New(time.Second, 5*time.Second)
	for attempt := range 100 { // enough doublings to overflow a time.Duration
		want := 5 * time.Second
		if attempt < 3 {
			want = time.Second << attempt
		}
		if got := b.Next(); got != want {
			t.Fatalf("attempt %d: got %v, want %v", attempt, got, want)
		}
	}
	if b.Reset(); b.Next() != time.Second {
		t.Error("Reset did not return to the first delay")
	}
}

func TestWaitReturnsWhenTheContextEnds(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if err := backoff.New(time.Hour, time.Hour).Wait(ctx); !errors.Is(err, context.Canceled) {
		t.Errorf("got %v", err)
	}
}
