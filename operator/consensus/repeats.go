package consensus

import (
	"sync"
	"time"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
)

// longFetch is the number of ancestors from which a request counts as catching up. A vote may wait for a shorter one.
const longFetch = 8

// repeatFilter drops the state machine's repeated requests for a long chain of blocks while the first download is
// probably still running. On a congested link, a second copy would only delay the first. It is safe for concurrent use.
type repeatFilter struct {
	mu      sync.Mutex
	running map[types.Hash]time.Time // When the latest download of each chain began.
	took    time.Duration            // The duration of the last response with a long chain.
}

// begin reports whether a request should be sent. If so, the caller must call end when it has finished.
func (f *repeatFilter) begin(r hotshot.FetchBlock) (end func(), ok bool) {
	if r.Ancestors < longFetch {
		return func() {}, true
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	now := time.Now()
	if began, ok := f.running[r.Block]; ok && now.Sub(began) < min(2*f.took, protoBlocks.Timeout) {
		return nil, false
	}
	if f.running == nil {
		f.running = map[types.Hash]time.Time{}
	}
	f.running[r.Block] = now
	return func() {
		f.mu.Lock()
		defer f.mu.Unlock()
		if f.running[r.Block].Equal(now) {
			delete(f.running, r.Block)
		}
	}, true
}

// noteResponse records how long a peer needed to send the given number of blocks.
func (f *repeatFilter) noteResponse(blocks int, took time.Duration) {
	if blocks >= longFetch {
		f.mu.Lock()
		defer f.mu.Unlock()
		f.took = took
	}
}
