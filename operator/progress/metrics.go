package progress

import (
	"fmt"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/espresso-avs/espresso/internal/health"
	"github.com/espresso-avs/espresso/operator/api"
)

// Metrics holds the node's consensus counters. The network and the API add theirs to the same registry. The names
// follow the consensus metrics of Espresso's own nodes.
type Metrics struct {
	Votes *Votes

	refused     *prometheus.CounterVec
	erasGivenUp *prometheus.CounterVec
}

// NewMetrics creates the counters and registers them with reg.
func NewMetrics(reg prometheus.Registerer) (*Metrics, error) {
	m := &Metrics{refused: prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "consensus_refused_total", Help: "Messages and data that were rejected, by reason code " +
			"(docs/reference/reasons.md)."},
		[]string{"reason"}),
		erasGivenUp: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "consensus_eras_given_up_total", Help: "Era timeouts that this node signed (Rule R7), by reason."},
			[]string{"reason"})}
	var err error
	if m.Votes, err = newVotes(reg); err != nil {
		return nil, err
	}
	return m, register(reg, m.refused, m.erasGivenUp)
}

// RegisterStatus registers the gauges that are derived from the node's status.
func RegisterStatus(reg prometheus.Registerer, status func() api.Status) error {
	gauge := func(name, help string, value func(api.Status) float64) prometheus.Collector {
		return prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: name, Help: help}, func() float64 {
			return value(status())
		})
	}
	return register(reg, append(append(eigenMetrics(status), roleMetrics(status)...),
		health.Gauge(func() bool { return status().Health == api.Healthy }),
		gauge("consensus_current_view", "Current consensus view.", func(s api.Status) float64 {
			return float64(s.Rank.View)
		}),
		gauge("consensus_last_synced_block_height", "Height of the latest decided block.", func(s api.Status) float64 {
			return float64(s.Height)
		}),
		gauge("consensus_last_decided_time", "Unix time of the latest decision.", func(s api.Status) float64 {
			if s.LastDecide.IsZero() {
				return 0
			}
			return float64(s.LastDecide.UnixMilli()) / 1000
		}),
		gauge("consensus_outstanding_transactions", "Transactions in the mempool.", func(s api.Status) float64 {
			return float64(s.Pending)
		}),
		gauge("consensus_outstanding_transactions_memory_size", "Mempool size in bytes.", func(s api.Status) float64 {
			return float64(s.PendingBytes)
		}),
		gauge("consensus_decided_transactions", "Transactions decided since genesis.", func(s api.Status) float64 {
			return float64(s.Transactions)
		}),
		gauge("consensus_commit_latency_p50_seconds", "Median time from proposal to decision, over recent blocks.",
			func(s api.Status) float64 { return s.LatencyP50.Seconds() }),
		gauge("consensus_commit_latency_p99_seconds",
			"99th percentile of the time from proposal to decision, over recent blocks.",
			func(s api.Status) float64 { return s.LatencyP99.Seconds() }),
		gauge("consensus_epoch", "Current epoch.", func(s api.Status) float64 {
			return float64(s.Rank.Epoch)
		}),
		gauge("espresso_l1_finalized_block", "Latest finalized Ethereum block that this node has read.",
			func(s api.Status) float64 { return float64(s.L1Block) }),
		gauge("espresso_l1_lag_seconds",
			"Time since this node last read a new finalized Ethereum block. Up to 6.4 minutes is normal.",
			func(s api.Status) float64 { return s.L1Lag.Seconds() }),
		gauge("espresso_disk_free_bytes", "Free space in the data directory, in bytes.", func(s api.Status) float64 {
			return float64(s.DiskFree)
		}),
		gauge("consensus_protocol", "Protocol version of the current epoch.", func(s api.Status) float64 {
			return float64(s.Upgrade.Protocol)
		}),
		gauge("consensus_protocol_outdated",
			"1 if this release does not support the protocol version that the network has announced, otherwise 0.",
			func(s api.Status) float64 {
				if s.Upgrade.Outdated {
					return 1
				}
				return 0
			}),
		gauge("libp2p_num_connected_peers", "Number of connected operators.", func(s api.Status) float64 {
			return float64(s.Peers)
		}),
	)...)
}

// roleMetrics returns one gauge for each role.
func roleMetrics(status func() api.Status) (gauges []prometheus.Collector) {
	for _, role := range []string{"mesh", "hub", "leaf"} {
		gauges = append(gauges, prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: "consensus_role",
			Help:        "1 for this node's role in the current epoch, which is mesh, hub or leaf, otherwise 0.",
			ConstLabels: prometheus.Labels{"role": role}}, func() float64 {
			if status().Role == role {
				return 1
			}
			return 0
		}))
	}
	return gauges
}

func register(reg prometheus.Registerer, all ...prometheus.Collector) error {
	for _, c := range all {
		if err := reg.Register(c); err != nil {
			return fmt.Errorf("register metrics: %w", err)
		}
	}
	return nil
}

// Refuse counts a rejected message or piece of data.
func (m *Metrics) Refuse(reason string) { m.refused.WithLabelValues(reason).Inc() }

// GiveUpEra counts a timeout that this node has signed for a whole era, which is a run of views in one consensus mode.
func (m *Metrics) GiveUpEra(cause string) { m.erasGivenUp.WithLabelValues(cause).Inc() }
