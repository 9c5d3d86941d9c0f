package daemon

import (
	"context"
	"errors"
	"net"
	"net/http"
	"time"

	"github.com/espresso-avs/espresso/internal/health"
	"github.com/espresso-avs/espresso/rollup"
)

// syncRollupState downloads the rollup's state from other nodes, if that is configured. Meanwhile, the listener serves
// /healthz and /metrics, and responds to everything else with 503. It stays open afterward.
func syncRollupState(ctx context.Context, listener net.Listener, cfg *rollup.Config, genesis *rollup.Genesis,
	from rollup.Sources) error {
	tcp, ok := listener.(*net.TCPListener)
	if !ok || len(cfg.SyncFrom) == 0 {
		return rollup.SyncState(ctx, *cfg, genesis, from)
	}
	check := health.Check(func() []health.Problem {
		return []health.Problem{{Reason: "chain", Detail: "state sync is in progress; the log shows how far it is"}}
	})
	routes := http.NewServeMux()
	routes.Handle("/", check)
	routes.Handle("GET /metrics", check.Metrics())
	server := &http.Server{Handler: routes, ReadTimeout: 10 * time.Second, WriteTimeout: 10 * time.Second}
	stopped := make(chan struct{})
	go func() {
		defer close(stopped)
		_ = server.Serve(borrowedListener{tcp}) // the node's own server reports a broken listener
	}()
	err := errors.Join(rollup.SyncState(ctx, *cfg, genesis, from), server.Close())
	<-stopped
	return errors.Join(err, tcp.SetDeadline(time.Time{}))
}

// borrowedListener is a listener that can be used again after Close, once its deadline is reset.
type borrowedListener struct{ *net.TCPListener }

// Close interrupts Accept.
func (l borrowedListener) Close() error { return l.SetDeadline(time.Unix(1, 0)) }
