package retention

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/internal/clock"
)

// Interval is the time between two checks.
const Interval = time.Minute

// Nodes are the nodes that a service reads from. A client.Client implements it.
type Nodes interface {
	Archives(ctx context.Context) ([]schema.Archive, error)
}

// Watcher holds the result of the latest check. Its zero value is ready for use, and reports no shortfall.
type Watcher struct {
	latest atomic.Pointer[Shortfall]
}

// Run checks the nodes at once and then every Interval, and returns the context's error when ctx ends. It calls need
// before each check, because a service may learn that it needs earlier data.
func (w *Watcher) Run(ctx context.Context, nodes Nodes, need func() schema.Archive, log zerolog.Logger) error {
	for {
		w.Check(ctx, nodes, need(), log)
		if err := clock.Sleep(ctx, Interval); err != nil {
			return err
		}
	}
}

// Check requests the nodes' archives, and logs a warning if the shortfall has changed. If no node responds, the
// previous result remains, because the service's health check reports that outage.
func (w *Watcher) Check(ctx context.Context, nodes Nodes, need schema.Archive, log zerolog.Logger) {
	archives, err := nodes.Archives(ctx)
	if err != nil || ctx.Err() != nil {
		return
	}
	previous, found := w.Shortfall(), Find(archives, need)
	w.latest.Store(&found)
	switch found.Advice {
	case previous.Advice:
	case "":
		log.Info().Msg("the history that this service needs is archived now")
	default:
		log.Warn().Interface("namespaces", found.Namespaces).Uint64("from_height", uint64(need.From)).Msg(found.Advice)
	}
}

// Shortfall returns the result of the latest check. It is safe for concurrent use.
func (w *Watcher) Shortfall() Shortfall {
	if s := w.latest.Load(); s != nil {
		return *s
	}
	return Shortfall{}
}
