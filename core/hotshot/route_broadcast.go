package hotshot

import "github.com/espresso-avs/espresso/core/types"

// broadcastRoute sends each vote to all operators, and each of them builds the certificate without waiting for the next
// proposal. On high-latency links, a block is then final after four message delays instead of five. The cost is one
// more message to each operator and one more pairing check.
//
// Each node chooses this route for itself. That works because a node ignores votes that it does not need, and a node
// that receives no votes gets the certificate from the next proposal.
type broadcastRoute struct{ directRoute }

func (broadcastRoute) send(m *Machine, v *types.VoteMsg) { m.sendVoteTo(v, m.allOperators()...) }
func (broadcastRoute) allCertify() bool                  { return true }

// longViewMs is the duration of a view between operators that are 40 ms apart. Shorter views gain less from
// broadcasting than the extra messages cost.
const longViewMs = 80

// If building a certificate takes more than 1/busyPart of a view, the CPU is the bottleneck instead of the network. The
// node then stops broadcasting votes for busyViews views.
const (
	busyPart  = 16
	busyViews = 64
)

// pace measures how long views take.
type pace struct {
	enteredMs [4]uint64 // when the last views started
	viewMs    uint64    // mean duration, which is steadier than that of a single view
	busyUntil uint64    // Unix milliseconds until which the CPU counts as the bottleneck
}

func (p *pace) enter(v types.View, nowMs uint64) {
	entered := &p.enteredMs[v%types.View(len(p.enteredMs))]
	p.viewMs, *entered = (nowMs-*entered)/uint64(len(p.enteredMs)), nowMs
}

// noteCertificate records how long this node took to build a certificate.
func (p *pace) noteCertificate(tookMs, nowMs uint64) {
	if tookMs*busyPart > p.viewMs {
		p.busyUntil = nowMs + busyViews*p.viewMs
	}
}

// broadcastsVotes reports whether votes of the slot are sent to all operators. That requires a small committee, and
// views that are long because of network latency.
func (m *Machine) broadcastsVotes(s types.Slot) bool {
	return s.Lane == 0 && len(m.weights) <= m.cfg.ExchangeUpTo && m.pace.viewMs >= longViewMs &&
		m.nowMs >= m.pace.busyUntil
}

// allOperators returns the indexes of all operators of the epoch.
func (m *Machine) allOperators() []types.OperatorIndex {
	all := make([]types.OperatorIndex, len(m.weights))
	for i := range all {
		all[i] = types.OperatorIndex(i)
	}
	return all
}
