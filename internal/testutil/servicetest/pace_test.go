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
	minRunning = 10
	// The machine is busy if probeRounds requests to both Ethereum and an operator take longer than probeLimit.
	probeRounds, probeLimit = 10, 500 * time.Millisecond
)

// pace adapts the number of running trials to the machine's load. On an overloaded machine, good sources miss the
// services' timeouts, and the retries add more load.
type pace struct {
	next          sync.Mutex   // held by the lane that starts a trial next
	open, waiting atomic.Int32 // all lanes, and those that are between two trials
}

// awaitNewLane waits until the machine has capacity that the open lanes cannot use. Those come first, because even a
// waiting lane costs processor time.
func (w *world) awaitNewLane(ctx context.Context) {
	for w.pace.open.Load() >= minRunning && clock.Sleep(ctx, 2*pollInterval) == nil {
		if w.pace.waiting.Load() == 0 && w.shared.respondsQuickly(ctx) {
			return
		}
	}
}

// awaitNextTrial waits until the machine has capacity for a trial in an open lane.
func (w *world) awaitNextTrial(ctx context.Context) {
	p := &w.pace
	p.waiting.Add(1)
	p.next.Lock()
	defer p.next.Unlock()
	defer p.waiting.Add(-1)
	for p.open.Load()-p.waiting.Load() >= minRunning && !w.shared.respondsQuickly(ctx) {
		if clock.Sleep(ctx, pollInterval) != nil {
			return
		}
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
