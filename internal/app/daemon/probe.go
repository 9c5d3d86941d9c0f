package daemon

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/avs/posting"
	"github.com/espresso-avs/espresso/operator/httplimit"
)

var errStarting = errors.New("starting: waiting for Ethereum and for the start of the chain; check l1_rpc")

// withProbe runs a service, and serves its health and metrics on listen unless that is empty. The service calls ready
// with its handler once it has started. Until then, /healthz returns 503, because starting waits for Ethereum.
func withProbe(ctx context.Context, listen string,
	service func(ctx context.Context, ready func(http.Handler)) error) error {
	var current atomic.Pointer[http.Handler]
	ready := func(h http.Handler) { current.Store(&h) }
	ready(posting.Probe(nil, nil, func() error { return errStarting }))
	group, ctx := errgroup.WithContext(ctx)
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	group.Go(func() error {
		defer stop()
		return service(ctx, ready)
	})
	if listen != "" {
		group.Go(func() error {
			return serveProbe(ctx, listen, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				(*current.Load()).ServeHTTP(w, r)
			}))
		})
	}
	return group.Wait()
}

// serveProbe serves health and metrics until the context ends.
func serveProbe(ctx context.Context, listen string, h http.Handler) error {
	ln, err := new(net.ListenConfig).Listen(ctx, "tcp", listen)
	if err != nil {
		return fmt.Errorf("listen on %s: %w; change listen or stop what uses the port", listen, err)
	}
	const silence = 10 * time.Second
	server := &http.Server{Handler: httplimit.BoundSilence(h, silence), ReadHeaderTimeout: 5 * time.Second,
		ReadTimeout: silence, WriteTimeout: silence, MaxHeaderBytes: 16 << 10}
	if err := httplimit.Serve(ctx, server, ln, time.Second); err != nil {
		return fmt.Errorf("serve %s: %w", listen, err)
	}
	return nil
}
