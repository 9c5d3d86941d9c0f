package altda

import (
	"context"
	"sync"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/internal/health/retention"
)

// history is the part of the chain that a new op-node would request, as far as the server has seen it. It is safe for
// concurrent use.
type history struct {
	watcher retention.Watcher
	grown   chan struct{} // holds one signal

	mu        sync.Mutex        // guards the fields below
	namespace types.NamespaceID // 0 until a server without a namespace has returned an input
	from      types.Height
	hasFrom   bool
	blobs     bool
}

func newHistory(cfg Config) *history {
	return &history{grown: make(chan struct{}, 1), namespace: cfg.Namespace, blobs: cfg.Blobs && !cfg.ReadOnly}
}

// include extends the history to a verified position. It ignores other chains' namespaces.
func (h *history) include(c commitment) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.namespace == 0 {
		h.namespace = c.namespace
	}
	earlier := !h.hasFrom || c.height < h.from
	if c.namespace == 0 || c.namespace != h.namespace || !earlier && (h.blobs || !c.blob) {
		return
	}
	if h.blobs = h.blobs || c.blob; earlier {
		h.from, h.hasFrom = c.height, true
	}
	select {
	case h.grown <- struct{}{}:
	default:
	}
}

// watch warns if no node keeps the history permanently, until ctx ends.
func (h *history) watch(ctx context.Context, nodes retention.Nodes, log zerolog.Logger) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-h.grown:
		case <-time.After(retention.Interval):
		}
		if need, known := h.need(); known {
			h.watcher.Check(ctx, nodes, need, log)
		}
		if clock.Sleep(ctx, pollInterval) != nil {
			return
		}
	}
}

func (h *history) need() (need schema.Archive, known bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	return schema.Archive{From: h.from, Namespaces: []types.NamespaceID{h.namespace}, Blobs: h.blobs}, h.hasFrom
}
