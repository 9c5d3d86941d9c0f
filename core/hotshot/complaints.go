package hotshot

import "github.com/espresso-avs/espresso/core/types"

// This file lets operators agree to end a steady era (Rule R7).
//
// An operator that signs an era timeout cannot vote again in that era, so it should not do so alone. Instead it
// complains: once per view timeout, it signs a timeout for a view in which it has already voted. That restricts
// nothing, and it keeps voting. It times out the era only after operators with more than one third of the stake have
// also complained. As a result, an operator whose clock jumped, or that is the only one to see a transaction, does not
// harm the chain.

const (
	// complaintTaus is how long another operator's timeout counts as a complaint about the leaders, as a multiple of
	// the view timeout.
	complaintTaus = 4
	votedViews    = 256 // number of views for which this node remembers that it voted
)

// complaints holds each operator's latest timeout, and the views in which this node voted. A timeout for such a view is
// a complaint, because it cannot have been caused by an offline leader.
type complaints struct {
	byOperator map[types.OperatorIndex]complaint
	ownVotes   [votedViews]types.View
	sentMs     uint64 // when this node last sent a timeout to signal censorship
}

type complaint struct {
	view types.View
	ms   uint64
}

func (c *complaints) votedIn(v types.View) bool { return v > 0 && c.ownVotes[v%votedViews] == v }

func (c *complaints) addVote(v types.View) { c.ownVotes[v%votedViews] = v }

// addComplaint records a verified view timeout of the current era. Timeouts of the whole era, which request the
// leaderless fallback, are stored in Machine.eraTimeouts.
func (m *Machine) addComplaint(t *types.TimeoutMsg) {
	if t.Body.View == types.ViewEra {
		return
	}
	if m.complaints.byOperator == nil {
		m.complaints.byOperator = map[types.OperatorIndex]complaint{}
	}
	m.complaints.byOperator[t.Signer] = complaint{t.Body.View, m.nowMs}
}

// othersComplain reports whether other operators with more than one third of the stake recently timed out a view or the
// era. Unless anyView is set, only views in which this node voted count. It is also true if this operator has that much
// stake itself, because all others will then join its era timeout.
func (m *Machine) othersComplain(anyView bool) bool {
	if !m.canSign {
		return false
	}
	who := signersOf(m.eraTimeouts)
	for i, c := range m.complaints.byOperator {
		if m.nowMs < c.ms+complaintTaus*m.cfg.TauMs && (anyView || m.complaints.votedIn(c.view)) {
			who = who.With(i)
		}
	}
	var others types.Weight
	for i := range who.All() {
		if i != m.self {
			others += m.weights[i]
		}
	}
	return max(others, m.weights[m.self]) >= m.committee.Blocking()
}

// complain signals that leaders are censoring a transaction, by timing out a view in which this node has already voted
// (Rule R7(c)).
func (m *Machine) complain() error {
	c := &m.complaints
	if !m.epochOpen || !m.rec.Era.Steady() || !c.votedIn(m.view) || m.rec.hasTimedOut(m.view) || m.missesBlocks() ||
		!m.leadersCensor() {
		return nil
	}
	if c.sentMs > 0 && m.nowMs >= c.sentMs && m.nowMs < c.sentMs+m.cfg.TauMs {
		return nil
	}
	c.sentMs = m.nowMs
	return m.timeOutView()
}
