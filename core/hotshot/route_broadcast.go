package hotshot

import "github.com/espresso-avs/espresso/core/types"

// broadcastRoute sends each vote to all operators, and each of them builds the certificate without waiting for the next
// proposal. On high-latency links, a block is then final after four message delays instead of five. The cost is one
// more message to each operator and one more pairing check.
//
// Each node chooses this route for itself. That works because a node ignores votes that it does not need, and a node
// that receives no votes gets the certificate from the next proposal.
type broadcastRoute struct{ directRoute }

func (broadcastRoute) send(m *Machine, v *types.VoteMsg) { m.sendVoteTo(v, m.everybody()...) }
func (broadcastRoute) allCertify() bool                  { return true }

// longViewMs is a view between operators that are 40 ms apart. In a shorter one there is less to gain than the messages
// cost, above all where the processor is what the view waits for.
const longViewMs = 80

// Views are long because of the processor, not of the lines, when one certificate takes more than a busyPart-th of a
// view: then it is not made a second time for busyViews views.
const (
	busyPart  = 16
	busyViews = 64
)

// pace is how long views take.
type pace struct {
	enteredMs [4]uint64 // the last views
	viewMs    uint64    // mean of them: a certificate that comes earlier makes one shorter and the next one longer
	busyUntil uint64    // ms: the processor has no time for more certificates
}

func (p *pace) enter(v types.View, nowMs uint64) {
	entered := &p.enteredMs[v%types.View(len(p.enteredMs))]
	p.viewMs, *entered = (nowMs-*entered)/uint64(len(p.enteredMs)), nowMs
}

// noteCertificate takes in how long one's own processor needed for a certificate.
func (p *pace) noteCertificate(tookMs, nowMs uint64) {
	if tookMs*busyPart > p.viewMs {
		p.busyUntil = nowMs + busyViews*p.viewMs
	}
}

// broadcastsVotes reports whether the votes of a slot go to everybody: views are long, not for want of processors, and
// the committee is small enough.
func (m *Machine) broadcastsVotes(s types.Slot) bool {
	return s.Lane == 0 && len(m.weights) <= m.cfg.ExchangeUpTo && m.pace.viewMs >= longViewMs &&
		m.nowMs >= m.pace.busyUntil
}

// everybody are all operators of the epoch.
func (m *Machine) everybody() []types.OperatorIndex {
	all := make([]types.OperatorIndex, len(m.weights))
	for i := range all {
		all[i] = types.OperatorIndex(i)
	}
	return all
}
