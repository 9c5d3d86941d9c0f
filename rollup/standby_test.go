package rollup

import (
	"context"
	"sync"
	"testing"
	"time"

	"github.com/rs/zerolog"
)

// fakeWatcher is a checkpointWatcher that the test controls.
type fakeWatcher struct {
	mu      sync.Mutex
	age     uint64
	updated chan struct{}
}

func (h *fakeWatcher) checkpointAge() uint64 {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.age
}

func (h *fakeWatcher) Updated() <-chan struct{} {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.updated
}

func (h *fakeWatcher) duration(context.Context, uint64) (time.Duration, error) {
	return time.Minute, nil
}

func (h *fakeWatcher) set(age uint64) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.age = age
	close(h.updated)
	h.updated = make(chan struct{})
}

func TestStandbyPostsOnlyWhileACheckpointIsOverdue(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	l1 := &fakeWatcher{updated: make(chan struct{})}
	began, ended := make(chan time.Duration), make(chan struct{})
	s := standby{threshold: 20, l1: l1, log: zerolog.Nop()}
	s.post = func(ctx context.Context, every time.Duration) error {
		began <- every
		<-ctx.Done()
		ended <- struct{}{}
		return ctx.Err()
	}
	done := make(chan error, 1)
	go func() { done <- s.run(ctx) }()
	for range 2 {
		l1.set(9)
		select {
		case <-began:
			t.Fatal("the standby posted before a checkpoint was overdue")
		default:
		}
		l1.set(10)
		if every := <-began; every != time.Minute {
			t.Errorf("the interval is %s", every)
		}
		l1.set(1)
		<-ended
	}
	cancel()
	if err := <-done; err == nil {
		t.Error("run returned nil after it was canceled")
	}
}
