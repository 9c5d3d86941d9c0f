package daemon

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"path/filepath"
	"sync"
	"sync/atomic"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"
	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/internal/atomicfile/diskwatch"
	"github.com/espresso-avs/espresso/internal/build"
	"github.com/espresso-avs/espresso/internal/health"
	"github.com/espresso-avs/espresso/internal/httpx"
)

// Runner is what Run provides to a service: its port, its health check and its background tasks.
type Runner struct {
	Log zerolog.Logger

	kind    Kind
	port    *sharedPort // This is nil if the service has no address.
	tasks   *errgroup.Group
	waiting atomic.Pointer[health.Problem] // The reason why the service has not started yet.
	routes  atomic.Pointer[http.Handler]   // This is nil until Serve is called.
	bodies  atomic.Pointer[bodyLimits]     // This is nil until limitBodies is called.
	started atomic.Bool
	startup chan struct{} // This is closed when started is set.

	mu      sync.Mutex // mu guards the fields below.
	checks  []health.Check
	watches []func() // Each function stops one call of WatchDisk.
}

// Run runs a service until it returns or ctx ends, which is not an error. Unless address is empty, Run serves /healthz
// and /metrics there from the beginning, with what the service is waiting for (see Await). The service has started once
// it calls Serve or Started. After that, its errors become RuntimeErrors unless the user must fix them. If a stalled
// disk blocks the shutdown, Run returns a RuntimeError without waiting for the service, and the process must exit.
func Run(ctx context.Context, kind Kind, address string, log zerolog.Logger,
	service func(context.Context, *Runner) error) error {
	ctx, _ = diskwatch.Start(ctx, log) // WatchDisk adds the directories.
	r := &Runner{Log: log, kind: kind, startup: make(chan struct{})}
	defer r.stopWatching()
	done := make(chan error, 1)
	go func() { done <- r.run(ctx, address, service) }()
	select {
	case err := <-done:
		return err
	case <-ctx.Done():
	}
	err, stalled := diskwatch.Await(ctx, func() error { return <-done })
	if stalled != nil {
		return RuntimeError{fmt.Errorf("stopped without closing the files, because %w", stalled)}
	}
	return err
}

// WatchDisk makes the health check fail, and the service reject submissions, while the disk of one of the directories
// stalls or cannot be written. ctx must be derived from the one that Run has passed to the service.
func (r *Runner) WatchDisk(ctx context.Context, dirs ...string) {
	_, stop := diskwatch.Start(ctx, r.Log, dirs...)
	r.addWatch(stop)
}

// watchSavedTables is like WatchDisk, for the stake tables that a relay or builder saves next to the deployment file.
// The service works without them, so only a stall counts. Call it after WatchDisk, which may have the same directory.
func (r *Runner) watchSavedTables(ctx context.Context, deployment string) {
	_, stop := diskwatch.StartOptional(ctx, r.Log, filepath.Dir(deployment))
	r.addWatch(stop)
}

func (r *Runner) addWatch(stop func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.watches = append(r.watches, stop)
}

func (r *Runner) stopWatching() {
	r.mu.Lock()
	watches := r.watches
	r.mu.Unlock()
	for _, stop := range watches {
		stop()
	}
}

func (r *Runner) run(ctx context.Context, address string, service func(context.Context, *Runner) error) error {
	running, stop := context.WithCancel(health.OnWaiting(ctx, func(p health.Problem) { r.waiting.Store(&p) }))
	defer stop()
	health.Waiting(running, reasonStarting, errOpening)
	r.tasks, running = errgroup.WithContext(running)
	if address != "" {
		listener, err := httpx.ListenTCP(address)
		if err != nil {
			return fmt.Errorf("%s: %w; change the address or stop the process that uses the port",
				Services[r.kind].Setting, err)
		}
		r.port = newSharedPort(listener)
		r.tasks.Go(func() error { return r.port.run(running) })
		r.tasks.Go(func() error { return httpx.Serve(running, r.port.own, r.handler(), httpx.ServerOptions{}) })
	}
	err := service(running, r)
	stop()
	if failed := r.tasks.Wait(); failed != nil {
		return RuntimeError{errors.Join(failed, err)}
	}
	switch {
	case err == nil, ctx.Err() != nil && errors.Is(err, context.Canceled):
		return nil
	case needsUser(err):
		return InputError{err}
	case r.started.Load():
		return RuntimeError{err}
	}
	return err
}

// Listener returns the port for a service that has its own HTTP server. The runner responds to requests until that
// server first calls Accept. Closing the result returns the port to the runner.
func (r *Runner) Listener() net.Listener { return r.port.lend() }

// Started marks the end of the startup of a service that uses Listener.
func (r *Runner) Started() {
	if !r.started.Swap(true) {
		close(r.startup)
	}
}

// Serve marks the end of the startup, and serves the given routes from now on. It may be called again.
func (r *Runner) Serve(routes http.Handler) {
	r.routes.Store(&routes)
	r.Started()
}

// ServeHealth is like Serve, with the routes for Health and for the given metrics.
func (r *Runner) ServeHealth(metrics ...prometheus.Collector) {
	r.Serve(r.healthRoutes(r.Health(), metrics...))
}

func (r *Runner) healthRoutes(check health.Check, metrics ...prometheus.Collector) *http.ServeMux {
	if r.kind.respondsInText() {
		return check.TextHandler(nil, append(metrics, build.Metric())...)
	}
	return check.Handler(metrics...)
}

// handler responds with 503 and what the service is waiting for, until Serve is called.
func (r *Runner) handler() http.Handler {
	check := health.Check(func() []health.Problem { return []health.Problem{*r.waiting.Load()} })
	starting := r.healthRoutes(check)
	starting.Handle("GET /readyz", check)
	starting.Handle("GET /v0/status/metrics", check.Metrics())
	starting.HandleFunc("/", func(w http.ResponseWriter, _ *http.Request) {
		status, checks := check.Result()
		w.Header().Set("Retry-After", "1")
		_ = httpx.WriteJSON(w, status, struct { // These types can always be encoded.
			schema.Error
			schema.Checks
		}{schema.Error{Error: "the service is starting", Reason: schema.ReasonUnavailable,
			Hint: checks.Reasons[0].Detail}, checks})
	})
	guarded := r.guardBodies(starting)
	return http.HandlerFunc(func(w http.ResponseWriter, request *http.Request) {
		if routes := r.routes.Load(); routes != nil {
			(*routes).ServeHTTP(w, request)
			return
		}
		w.Header().Set("Connection", "close") // The next request must be able to reach the service's own server.
		guarded.ServeHTTP(w, request)
	})
}

// runAll runs the parts of a service until all have returned. An error of one stops the others. It returns nil if ctx
// has ended.
func runAll(ctx context.Context, parts ...func(context.Context) error) error {
	group, running := errgroup.WithContext(ctx)
	for _, part := range parts {
		group.Go(func() error { return part(running) })
	}
	if err := group.Wait(); ctx.Err() == nil {
		return err
	}
	return nil
}
