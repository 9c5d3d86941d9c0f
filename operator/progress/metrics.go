package progress

import (
	"fmt"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/espresso-avs/espresso/internal/health"
	"github.com/espresso-avs/espresso/operator/api"
)

// Metrics are the node's own counters; the network and the API register theirs with the same registry. Names follow the
// consensus metrics of Espresso's nodes.
type Metrics struct {
	Votes *Votes

	refused     *prometheus.CounterVec
	erasGivenUp *prometheus.CounterVec
}

// NewMetrics registers the counters.
func NewMetrics(reg prometheus.Registerer) (*Metrics, error) {
	m := &Metrics{refused: prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "consensus_refused_total", Help: "Messages and data refused, by reason code (docs/reasons.md)."},
		[]string{"reason"}),
		erasGivenUp: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "consensus_eras_given_up_total", Help: "Eras that this node gave up (Rule R7), by reason."},
			[]string{"reason"})}
	var err error
	if m.Votes, err = newVotes(reg); err != nil {
		return nil, err
	}
	return m, register(reg, m.refused, m.erasGivenUp)
}

// RegisterStatus registers gauges of what a status says.
func RegisterStatus(reg prometheus.Registerer, status func() api.Status) error {
	gauge := func(name, help string, value func(api.Status) float64) prometheus.Collector {
		return prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: name, Help: help}, func() float64 {
			return value(status())
		})
	}
	return register(reg, append(eigenMetrics(status),
		health.Gauge(func() bool { return status().Health == api.Healthy }),
		gauge("consensus_current_view", "View that the machine is in.", func(s api.Status) float64 {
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
		gauge("consensus_outstanding_transactions_memory_size", "Bytes of the mempool.", func(s api.Status) float64 {
			return float64(s.PendingBytes)
		}),
		gauge("consensus_decided_transactions", "Transactions decided since genesis.", func(s api.Status) float64 {
			return float64(s.Transactions)
		}),
		gauge("consensus_commit_latency_p50_seconds", "From proposal to decision, median of the latest.",
			func(s api.Status) float64 { return s.LatencyP50.Seconds() }),
		gauge("consensus_commit_latency_p99_seconds", "From proposal to decision, 99th percentile of the latest.",
			func(s api.Status) float64 { return s.LatencyP99.Seconds() }),
		gauge("consensus_epoch", "Epoch that the machine is in.", func(s api.Status) float64 {
			return float64(s.Rank.Epoch)
		}),
		gauge("espresso_l1_finalized_block", "Latest finalized block of Ethereum that this node has read.",
			func(s api.Status) float64 { return float64(s.L1Block) }),
		gauge("espresso_l1_lag_seconds",
			"Time since Ethereum finalized a new block for this node; 6.4 minutes are usual.",
			func(s api.Status) float64 { return s.L1Lag.Seconds() }),
		gauge("espresso_disk_free_bytes", "Free space where the node keeps its data.", func(s api.Status) float64 {
			return float64(s.DiskFree)
		}),
		gauge("consensus_protocol", "Protocol of the current epoch.", func(s api.Status) float64 {
			return float64(s.Upgrade.Protocol)
		}),
		gauge("consensus_protocol_outdated", "1 when this program cannot follow what the network changes to.",
			func(s api.Status) float64 {
				if s.Upgrade.Outdated {
					return 1
				}
				return 0
			}),
		gauge("libp2p_num_connected_peers", "Operators connected.", func(s api.Status) float64 {
			return float64(s.Peers)
		}),
	)...)
}

func register(reg prometheus.Registerer, all ...prometheus.Collector) error {
	for _, c := range all {
		if err := reg.Register(c); err != nil {
			return fmt.Errorf("register metrics: %w", err)
		}
	}
	return nil
}

// Refuse counts a message or data that was refused.
func (m *Metrics) Refuse(reason string) { m.refused.WithLabelValues(reason).Inc() }

// GiveUpEra counts an era that this node gave up.
func (m *Metrics) GiveUpEra(cause string) { m.erasGivenUp.WithLabelValues(cause).Inc() }
