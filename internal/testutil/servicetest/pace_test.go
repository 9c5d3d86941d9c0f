//go:build unix

package servicetest

import (
	"context"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/espresso-avs/espresso/internal/clock"
)

const (
	// minRunning is the number of trials that run however busy the machine is.
	minRunning = 8
	// The machine is busy if probeRounds requests to both Ethereum and an operator take longer than probeLimit.
	probeRounds, probeLimit = 3, 400 * time.Millisecond
	// laneInterval lets the load of a new lane show before the next one opens.
	laneInterval = 5 * time.Second
)

// pace adapts the number of running trials to the machine's load. On an overloaded machine, good sources miss the
// services' timeouts, and the retries add more load.
type pace struct {
	next          sync.Mutex   // held by the lane that starts a trial next
	open, waiting atomic.Int32 // all lanes, and those that are between two trials
}

// load holds the results of watchLoad.
var load struct {
	calmProbes atomic.Int64 // the number of probes since the machine was last busy
	busyFor    atomic.Int64 // the total time for which it was busy, in nanoseconds
}

// openLane waits until the machine has capacity that the open lanes cannot use. Those come first, because even a
// waiting lane costs processor time.
func (p *pace) openLane(ctx context.Context) {
	defer p.open.Add(1)
	for p.open.Load() >= minRunning && clock.Sleep(ctx, laneInterval) == nil {
		if p.waiting.Load() == 0 && load.calmProbes.Load() >= int64(laneInterval/pollInterval) {
			return
		}
	}
}

// awaitNextTrial waits until the machine has capacity for a trial in an open lane.
func (p *pace) awaitNextTrial(ctx context.Context) {
	p.waiting.Add(1)
	p.next.Lock()
	defer p.next.Unlock()
	defer p.waiting.Add(-1)
	for p.open.Load()-p.waiting.Load() >= minRunning && clock.Sleep(ctx, pollInterval/2) == nil {
		if load.calmProbes.Load() > 0 {
			return
		}
	}
}

// withWaitLimit returns a context that ends after waitLimit. Up to grace of the time in which the machine is busy does
// not count.
func withWaitLimit(ctx context.Context, grace time.Duration) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(ctx)
	deadline, before := time.Now().Add(waitLimit), load.busyFor.Load()
	go func() {
		defer cancel()
		for left := waitLimit; left > 0 && clock.Sleep(ctx, left) == nil; {
			left = time.Until(deadline) + min(grace, time.Duration(load.busyFor.Load()-before))
		}
	}()
	return ctx, cancel
}

// watchLoad updates load until ctx ends.
func (n *network) watchLoad(ctx context.Context) {
	for began := time.Now(); clock.Sleep(ctx, pollInterval) == nil; began = time.Now() {
		if n.respondsQuickly(ctx) {
			load.calmProbes.Add(1)
			continue
		}
		load.calmProbes.Store(0)
		load.busyFor.Add(int64(time.Since(began)))
	}
}

func (n *network) respondsQuickly(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, probeLimit)
	defer cancel()
	call := encode(rpcMessage{Version: "2.0", ID: encode(1), Method: "eth_blockNumber"})
	for range probeRounds {
		fetch(ctx, web, http.MethodPost, n.l1.HTTP(), call)
		fetch(ctx, web, http.MethodGet, n.api+"/v0/status/block-height", nil)
	}
	return ctx.Err() == nil
}
