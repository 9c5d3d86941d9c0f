// Package health implements what the health checks of all long-running programs have in common: the response of
// /healthz, the espresso_healthy metric, and the detection of stalled progress (docs/running/monitoring.md).
package health

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/internal/atomicfile/diskwatch"
	"github.com/espresso-avs/espresso/internal/httpx"
)

const (
	// ChainTimeout is how long a program may see no new block before it is unhealthy. An idle chain also produces
	// blocks.
	ChainTimeout = 2 * time.Minute
	// L1Timeout is how long a program may fail to read Ethereum. Ethereum finalizes a block every 6.4 minutes.
	L1Timeout = 20 * time.Minute
)

// Problem is one reason why a program cannot do its job, and what to do about it.
type Problem = schema.CheckReason

// Check returns a program's current problems, or none if it is healthy. It must not wait for the network. A nil Check
// is always healthy.
type Check func() []Problem

// Problems runs the check.
func (c Check) Problems() []Problem {
	if c == nil {
		return nil
	}
	return c()
}

// FromError returns a check that reports the error of result, if there is one, under the given reason.
func FromError(reason string, result func() error) Check {
	return func() []Problem {
		if err := result(); err != nil {
			return []Problem{{Reason: reason, Detail: err.Error()}}
		}
		return nil
	}
}

// All returns a check that reports the problems of all the checks.
func All(checks ...Check) Check {
	return func() (out []Problem) {
		for _, c := range checks {
			out = append(out, c.Problems()...)
		}
		return out
	}
}

// Err returns the details of the problems, one per line, or nil if there are none.
func (c Check) Err() (err error) {
	for _, p := range c.Problems() {
		err = errors.Join(err, errors.New(p.Detail))
	}
	return err
}

// Result returns the HTTP status and the body that report the problems.
func (c Check) Result() (int, schema.Checks) {
	if problems := c.Problems(); len(problems) > 0 {
		return http.StatusServiceUnavailable, schema.Checks{Status: "unavailable", Reasons: problems}
	}
	return http.StatusOK, schema.Checks{Status: "ok", Reasons: []Problem{}}
}

// WithDisk returns a check that first reports a problem of the disk of ctx's service, because that causes others. A
// stalled disk cannot block it.
func (c Check) WithDisk(ctx context.Context) Check {
	return func() []Problem {
		problems, err := diskwatch.Await(ctx, c.Problems)
		if err = cmp.Or(err, diskwatch.Check(ctx)); err != nil {
			return append([]Problem{{Reason: "storage", Detail: err.Error()}}, problems...)
		}
		return problems
	}
}

// ServeHTTP responds with 200, or with 503 and the problems, including that of the disk.
func (c Check) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	status, body := c.WithDisk(r.Context()).Result()
	w.Header().Set("Cache-Control", "no-store")
	_ = httpx.WriteJSON(w, status, body) // the body can always be encoded
}

// serveText is like ServeHTTP, with a body in plain text.
func (c Check) serveText(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Cache-Control", "no-store")
	if err := c.WithDisk(r.Context()).Err(); err != nil {
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
		return
	}
	_, _ = w.Write([]byte("ok\n")) // a client that has disconnected needs no response
}

// Metrics returns a handler that serves the Gauge and any other collectors, for a program without its own registry.
func (c Check) Metrics(others ...prometheus.Collector) http.Handler { return c.metrics(nil, others) }

func (c Check) metrics(own prometheus.Gatherer, others []prometheus.Collector) http.Handler {
	registry := prometheus.NewRegistry()
	registry.MustRegister(Gauge(func() bool { return len(c.Problems()) == 0 }))
	registry.MustRegister(others...)
	all := prometheus.Gatherers{registry}
	if own != nil {
		all = append(all, own)
	}
	return Scrape(all)
}

// Handler serves /healthz, and /metrics with the given collectors.
func (c Check) Handler(others ...prometheus.Collector) *http.ServeMux {
	return routes(c, c.Metrics(others...))
}

// TextHandler is like Handler, for the programs whose /healthz responds in plain text. It also serves the metrics of
// own, which may be nil.
func (c Check) TextHandler(own prometheus.Gatherer, others ...prometheus.Collector) *http.ServeMux {
	return routes(http.HandlerFunc(c.serveText), c.metrics(own, others))
}

func routes(healthz, metrics http.Handler) *http.ServeMux {
	mux := http.NewServeMux()
	mux.Handle("GET /healthz", healthz)
	mux.Handle("GET /metrics", metrics)
	return mux
}

// Gauge returns the espresso_healthy metric.
func Gauge(healthy func() bool) prometheus.Collector {
	opts := prometheus.GaugeOpts{Name: "espresso_healthy", Help: "1 if /healthz returns 200, and 0 if it returns 503."}
	return prometheus.NewGaugeFunc(opts, func() float64 {
		if healthy() {
			return 1
		}
		return 0
	})
}

// Progress measures how long ago a value, such as a block height, last changed. It is safe for concurrent use.
type Progress struct {
	now func() time.Time

	mu      sync.Mutex // guards the fields below
	value   uint64
	changed time.Time
}

// NewProgress starts measuring now, with the value 0.
func NewProgress(now func() time.Time) *Progress { return &Progress{now: now, changed: now()} }

// Set records the current value.
func (p *Progress) Set(value uint64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if value != p.value {
		p.value, p.changed = value, p.now()
	}
}

// Idle returns the time since the value last changed, in whole seconds.
func (p *Progress) Idle() time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.now().Sub(p.changed).Truncate(time.Second)
}
