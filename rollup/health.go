package rollup

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/internal/health"
)

const (
	healthInterval = 5 * time.Second
	// maxLag is the number of sequencer blocks that a healthy node may be behind.
	maxLag = 500
)

// monitor holds the samples that the health check is based on.
type monitor struct {
	derived   *health.Progress // the last derived sequencer height
	finalized *health.Progress // the last finalized L1 block that was read
	lag       atomic.Uint64    // sequencer blocks that are not derived yet
}

func newMonitor(now func() time.Time) *monitor {
	return &monitor{derived: health.NewProgress(now), finalized: health.NewProgress(now)}
}

// problems is the node's health check.
func (m *monitor) problems() (out []health.Problem) {
	idle, lag := m.derived.Idle(), m.lag.Load()
	switch {
	case idle >= health.ChainTimeout:
		out = append(out, health.Problem{Reason: "chain", Detail: fmt.Sprintf("no sequencer block was derived for "+
			"%s; check that the operators are reachable, and that checkpoints are posted to Ethereum", idle)})
	case lag > maxLag:
		out = append(out, health.Problem{Reason: "chain",
			Detail: fmt.Sprintf("the node is catching up, and is %d sequencer blocks behind", lag)})
	}
	if idle := m.finalized.Idle(); idle >= health.L1Timeout {
		out = append(out, health.Problem{Reason: "ethereum",
			Detail: fmt.Sprintf("no finalized block was read for %s; check the endpoints in l1_rpc", idle)})
	}
	return out
}

// ServeHealth adds /healthz and /metrics to the node's port, and keeps them up to date until ctx ends. Call it once,
// alongside Run. The caller can add its own problems and metrics. more may be nil.
func (n *Node) ServeHealth(ctx context.Context, more func() []schema.CheckReason, metrics ...prometheus.Collector) {
	m := newMonitor(time.Now)
	check := health.Check(func() []health.Problem { return append(m.problems(), health.Check(more).Problems()...) })
	n.chain.Server.Handle("GET /healthz", check)
	n.chain.Server.Handle("GET /metrics", check.Metrics(metrics...))
	for {
		m.derived.Set(n.passed.Load())
		m.finalized.Set(n.from.Ethereum.Final().Number)
		request, cancel := context.WithTimeout(ctx, healthInterval)
		if tip, err := n.from.Nodes.Height(request); err == nil { // an outage is reported once derivation stalls
			m.lag.Store(uint64(tip) - min(uint64(tip), n.passed.Load()))
		}
		cancel()
		if clock.Sleep(ctx, healthInterval) != nil {
			return
		}
	}
}
