package progress

import (
	"context"
	"time"

	"github.com/espresso-avs/espresso/internal/clock"
)

const (
	// l1HeadInterval follows a poll that found a new block. It is long because providers charge for each request.
	l1HeadInterval = time.Minute
	// l1HeadRetry follows any other poll, so that a single failure does not make the node unhealthy.
	l1HeadRetry = 12 * time.Second
)

// WatchL1Head polls the number of Ethereum's latest block until ctx ends. This reveals failed endpoints within minutes,
// whereas finalized blocks are 6.4 minutes apart even if the endpoints work.
func (h *Health) WatchL1Head(ctx context.Context, head func(context.Context) (uint64, error)) {
	h.noteL1Advanced()
	var last uint64
	for wait := time.Duration(0); clock.Sleep(ctx, wait) == nil; {
		wait = l1HeadRetry
		number, err := head(ctx)
		if err != nil {
			continue // The reader logs the endpoints that fail.
		}
		// A syncing endpoint also advances, but below the finalized block.
		if finalized, _ := h.l1(); number > last && number >= finalized {
			h.noteL1Advanced()
			wait = l1HeadInterval
		}
		last = number
	}
}

func (h *Health) noteL1Advanced() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.l1AdvancedAt = h.now()
}
