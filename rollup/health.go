package rollup

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/atomicfile/diskwatch"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/internal/health"
	"github.com/espresso-avs/espresso/internal/health/retention"
)

const (
	sampleInterval = 2 * time.Second
	sampleTimeout  = 20 * time.Second
	// anchorInterval is the time between two checks of the state roots on Ethereum that a state sync relied on.
	anchorInterval = time.Minute
	// maxLag is the number of sequencer blocks that a healthy node may be behind.
	maxLag = 500
	// A node is syncing if it is more than syncedLag sequencer blocks behind, and its head is older than syncedAge.
	syncedLag, syncedAge = 10, 10 * time.Second
	// tipTimeout is how long a node counts as up to date after it has last received the sequencer's height.
	tipTimeout = time.Minute
)

// monitor holds the samples that the health check, the status and eth_syncing are based on.
type monitor struct {
	now        func() time.Time
	derived    *health.Progress // the last derived sequencer height
	finalized  *health.Progress // the last finalized L1 block that was read
	lag        atomic.Uint64    // sequencer blocks that are not derived yet
	tip        atomic.Uint64    // the sequencer's height
	tipAt      atomic.Int64     // when an operator last reported tip, in Unix seconds
	outage     atomic.Bool      // the sequencer has an outage, so blocks come from L1 alone
	pruned     atomic.Uint64    // the sequencer block that derivation needs and that is pruned, or 0
	prunedIn   atomic.Uint64    // the namespace that no source serves for that block
	startBlock atomic.Uint64    // the head when the node started
	underived  atomic.Bool      // the node has derived no sequencer block since it started
	unreadL1   atomic.Bool      // the node has not read Ethereum since it started

	archives retention.Watcher
}

func newMonitor(now func() time.Time) *monitor {
	return &monitor{now: now, derived: health.NewProgress(now), finalized: health.NewProgress(now)}
}

// start makes the node unhealthy until both the sequencer and Ethereum have delivered something.
func (m *monitor) start() {
	m.underived.Store(true)
	m.unreadL1.Store(true)
}

// blocksBehind estimates how many rollup blocks the node is behind, given its sequencer height and the time of its
// head. It is at least 1 if the node cannot tell. A rollup has at most one block per sequencer block and per second.
func (m *monitor) blocksBehind(height, headSeconds uint64) uint64 {
	now, tip := m.now(), m.tip.Load()
	lag, age := tip-min(tip, height), now.Sub(time.Unix(int64(headSeconds), 0))
	switch {
	case m.outage.Load():
		return 0
	case lag > syncedLag && age > syncedAge:
		return min(lag, uint64(age.Seconds()))
	case m.pruned.Load() > 0 || now.Sub(time.Unix(m.tipAt.Load(), 0)) > tipTimeout:
		return 1
	}
	return 0
}

func (m *monitor) prunedError(height uint64) string {
	return fmt.Sprintf("the operators have pruned sequencer block %d in namespace %d, which this node needs; either "+
		"add an archive of that namespace to operators, or set sync_from to another rollup node and start with an "+
		"empty data_dir", height, m.prunedIn.Load())
}

// problems is the node's health check.
func (m *monitor) problems() (out []health.Problem) {
	idle, lag, pruned := m.derived.Idle(), m.lag.Load(), m.pruned.Load()
	switch {
	case pruned > 0:
		out = append(out, health.Problem{Reason: "chain", Detail: m.prunedError(pruned)})
	case idle >= health.ChainTimeout:
		out = append(out, health.Problem{Reason: "chain", Detail: fmt.Sprintf("no sequencer block was derived for "+
			"%s; check that the operators are reachable, and that checkpoints are posted to Ethereum", idle)})
	case lag > maxLag:
		out = append(out, health.Problem{Reason: "chain",
			Detail: fmt.Sprintf("the node is catching up, and is %d sequencer blocks behind", lag)})
	case m.underived.Load():
		out = append(out, health.Problem{Reason: "chain",
			Detail: "no sequencer block was derived since the start; if this lasts, check the log and operators"})
	}
	if idle := m.finalized.Idle(); idle >= health.L1Timeout {
		out = append(out, health.Problem{Reason: "ethereum",
			Detail: fmt.Sprintf("no finalized block was read for %s; check the endpoints in l1_rpc", idle)})
	} else if m.unreadL1.Load() {
		out = append(out, health.Problem{Reason: "ethereum",
			Detail: "no current finalized block was read since the start; if this lasts, check the log and l1_rpc"})
	}
	return out
}

// watch updates the node's health samples until ctx ends. It returns errAnchor if the state that the node downloaded
// from other nodes turns out to be invalid.
func (n *Node) watch(ctx context.Context) error {
	n.monitor.startBlock.Store(number(n.chain.BlockChain().CurrentBlock()))
	var checked time.Time
	for first := n.passed.Load(); ; {
		if n.passed.Load() > first {
			n.monitor.underived.Store(false)
		}
		n.sample(ctx)
		if time.Since(checked) >= anchorInterval {
			checked = time.Now()
			if err := n.checkAnchors(ctx); errors.Is(err, errAnchor) {
				return err
			} else if err != nil && ctx.Err() == nil {
				n.from.Log.Warn().Err(err).Msg("failed to check the state root that this node started from; retrying")
			}
		}
		if err := clock.Sleep(ctx, sampleInterval); err != nil {
			return err
		}
	}
}

func (n *Node) sample(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, sampleTimeout)
	defer cancel()
	m, height := n.monitor, n.passed.Load()
	m.derived.Set(height)
	m.finalized.Set(n.from.Ethereum.Final().Number)
	m.unreadL1.Store(!n.from.Ethereum.reached.Load())
	m.outage.Store(n.inOutage.Load())
	if tip, err := n.from.Nodes.Height(ctx); err == nil { // a failure is reported once derivation stalls
		m.tip.Store(max(uint64(tip), uint64(n.from.Ethereum.Checkpoint()))) // the operator may be behind itself
		m.tipAt.Store(m.now().Unix())
	}
	m.lag.Store(m.tip.Load() - min(m.tip.Load(), n.passed.Load()))
	var pruned uint64
	if m.lag.Load() > 0 && m.derived.Idle() > 0 && !m.outage.Load() {
		pruned = n.prunedHeight(ctx)
	}
	if m.pruned.Swap(pruned) != pruned && pruned > 0 {
		n.from.Log.Error().Msg("cannot sync: " + m.prunedError(pruned))
	}
}

// prunedHeight returns the first sequencer block that derivation needs if no operator serves it, and at least one has
// pruned it. Otherwise it returns 0. It records the namespace in the monitor.
func (n *Node) prunedHeight(ctx context.Context) uint64 {
	first := types.Height(n.wanted.Load())
	if first == 0 {
		return 0
	}
	heights := []types.Height{first}
	if earlier := n.genesis.firstRead(first); earlier < first && n.monitor.underived.Load() {
		heights = append(heights, earlier)
	}
	for _, h := range heights {
		for _, namespace := range n.namespaces() {
			if _, err := n.from.Nodes.NamespaceBlock(ctx, h, namespace); isPruned(err) {
				n.monitor.prunedIn.Store(uint64(namespace))
				return uint64(h)
			}
		}
	}
	return 0
}

// isPruned reports whether one of the operators' joined errors reports pruned data.
func isPruned(err error) bool {
	var all interface{ Unwrap() []error }
	if errors.As(err, &all) && slices.ContainsFunc(all.Unwrap(), isPruned) {
		return true
	}
	var response *client.Error
	return errors.As(err, &response) && response.Answer.Reason == schema.ReasonPruned
}

// ServeHealth adds /healthz and /metrics to the node's port, and returns when ctx ends. Call it once, alongside Run.
// The caller can add its own problems and metrics. more may be nil.
func (n *Node) ServeHealth(ctx context.Context, more func() []schema.CheckReason, metrics ...prometheus.Collector) {
	check := health.Check(func() []health.Problem {
		return append(n.monitor.problems(), health.Check(more).Problems()...)
	})
	n.chain.Server.Handle("GET /healthz", diskwatch.Handler(ctx, check))
	scrape := check.Metrics(slices.Concat(metrics, n.metrics(), n.seller.metrics())...)
	n.chain.Server.Handle("GET /metrics", diskwatch.Handler(ctx, scrape))
	<-ctx.Done()
}

func (n *Node) metrics() []prometheus.Collector {
	gauge := func(name, help string, value func() uint64) prometheus.Collector {
		return prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: name, Help: help},
			func() float64 { return float64(value()) })
	}
	chain, m := n.chain.BlockChain(), n.monitor
	return append(n.chain.Server.Metrics(),
		gauge("espresso_rollup_block", "Number of the newest rollup block.",
			func() uint64 { return number(chain.CurrentBlock()) }),
		gauge("espresso_rollup_finalized_block", "Number of the newest rollup block that is final on Ethereum.",
			func() uint64 { return number(chain.CurrentFinalBlock()) }),
		gauge("espresso_rollup_lag_blocks", "Sequencer blocks that are not derived yet.", m.lag.Load),
		gauge("espresso_rollup_pruned_height", "Sequencer block that the node needs but cannot get, or 0.",
			m.pruned.Load),
		gauge("espresso_rollup_unarchived_namespaces", "Namespaces that the node reads and that no source archives.",
			func() uint64 { return uint64(len(m.archives.Shortfall().Namespaces)) }),
		gauge("espresso_rollup_outage", "1 while blocks are derived from the inbox alone.", func() uint64 {
			if m.outage.Load() {
				return 1
			}
			return 0
		}),
		gauge("espresso_rollup_pending_transactions", "Executable transactions in the node's pool.", func() uint64 {
			pending, _ := n.chain.TxPool().Stats()
			return uint64(pending)
		}))
}
