// Package health implements what the health checks of all long-running programs have in common: the response of
// /healthz, the espresso_healthy metric, and the detection of stalled progress (docs/monitoring.md).
package health

import (
	"net/http"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/internal/httpjson"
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

// Result returns the HTTP status and the body that report the problems.
func (c Check) Result() (int, schema.Checks) {
	if problems := c.Problems(); len(problems) > 0 {
		return http.StatusServiceUnavailable, schema.Checks{Status: "unavailable", Reasons: problems}
	}
	return http.StatusOK, schema.Checks{Status: "ok", Reasons: []Problem{}}
}

// ServeHTTP responds with 200, or with 503 and the problems.
func (c Check) ServeHTTP(w http.ResponseWriter, _ *http.Request) {
	status, body := c.Result()
	w.Header().Set("Cache-Control", "no-store")
	_ = httpjson.Write(w, status, body) // the body can always be encoded
}

// Metrics returns a handler that serves the Gauge and any other collectors, for a program without its own registry.
func (c Check) Metrics(others ...prometheus.Collector) http.Handler {
	registry := prometheus.NewRegistry()
	registry.MustRegister(Gauge(func() bool { return len(c.Problems()) == 0 }))
	registry.MustRegister(others...)
	return promhttp.HandlerFor(registry, promhttp.HandlerOpts{})
}

// Handler serves /healthz and /metrics.
func (c Check) Handler() http.Handler {
	mux := http.NewServeMux()
	mux.Handle("GET /healthz", c)
	mux.Handle("GET /metrics", c.Metrics())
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
