package progress

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
)

// maxPendingVotes is the number of tracked votes for undecided blocks. It is only reached if the chain has stalled.
const maxPendingVotes = 1024

const gweiPerEther = 1e9

// Votes counts this node's votes and proposals, and their outcomes. Only the consensus loop may use it.
type Votes struct {
	pending map[types.Hash]bool // The undecided blocks that this node voted for.

	sent, proposed, led, fees prometheus.Counter
	missed                    *prometheus.CounterVec
}

func newVotes(reg prometheus.Registerer) (*Votes, error) {
	counter := func(name, help string) prometheus.Counter {
		return prometheus.NewCounter(prometheus.CounterOpts{Name: name, Help: help})
	}
	v := &Votes{pending: map[types.Hash]bool{},
		sent:     counter("consensus_votes_total", "Votes that this node signed."),
		proposed: counter("consensus_proposals_total", "Blocks that this node proposed."),
		led:      counter("consensus_proposals_decided_total", "Blocks proposed by this node that were decided."),
		missed: prometheus.NewCounterVec(prometheus.CounterOpts{Name: "consensus_votes_missed_total",
			Help: "Decided blocks that this node was eligible to vote for but did not, by reason."},
			[]string{"reason"}),
		fees: prometheus.NewCounter(prometheus.CounterOpts{Name: "eigen_fees_earned_total",
			Help: "Builder fees in ETH for decided blocks that this node proposed. The fees are held by the " +
				"escrow on L1.",
			ConstLabels: prometheus.Labels{"avs_name": avsName, "token": "ETH"}}),
	}
	return v, register(reg, v.sent, v.proposed, v.led, v.missed, v.fees)
}

// Signed counts a statement that this node has signed.
func (v *Votes) Signed(s types.Statement) {
	switch s := s.(type) {
	case types.Vote:
		if len(v.pending) >= maxPendingVotes {
			clear(v.pending)
		}
		v.pending[s.Block] = true
		v.sent.Inc()
	case types.Proposal:
		v.proposed.Inc()
	}
}

// Decided counts a decided block of an epoch in which this node is a member. If the node did not vote for it, the
// missed vote is labeled with the given reason.
func (v *Votes) Decided(b *hotshot.Decided, self types.OperatorIndex, reason Reason) {
	if b.Block.Header.Proposer == self {
		v.led.Inc()
		v.fees.Add(float64(b.Block.Header.FeeGwei) / gweiPerEther)
	}
	if !v.pending[b.Hash] {
		v.missed.WithLabelValues(string(reason)).Inc()
	}
	delete(v.pending, b.Hash)
}

// WhyNoVote returns the reason to report if this node did not vote for a decided block. It returns "" for a block that
// was proposed before the node started.
func (p *Progress) WhyNoVote(b *types.Block, observing bool) Reason {
	p.Health.mu.Lock()
	defer p.Health.mu.Unlock()
	switch {
	case time.UnixMilli(int64(b.Header.TimestampMs)).Before(p.startedAt):
		return ""
	case observing:
		return Signing
	case p.Health.eraTimeoutAt != nil:
		return Era
	default:
		return Late
	}
}
