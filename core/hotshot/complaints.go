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
	goodViews     = 256 // number of good views that this node remembers
)

// complaints holds each operator's latest timeout, and the recent good views. A view is good if this node voted in it
// and has seen its QC. A timeout for such a view is a complaint, because a failed view cannot have caused it.
type complaints struct {
	byOperator map[types.OperatorIndex]timedView // with the time of arrival
	good       [goodViews]timedView              // with the time at which the view ended
	sent       timedView                         // this node's latest complaint
}

type timedView struct {
	view types.View
	ms   uint64
}

// endOfGood returns when a view ended, or false if it was not good.
func (c *complaints) endOfGood(v types.View) (uint64, bool) {
	at := c.good[v%goodViews]
	return at.ms, v > 0 && at.view == v
}

// noteCertified records a QC of the current era, before the node leaves its view. Only good views count toward the wait
// of pending transactions. A node that was disconnected cannot tell what the views that it missed have omitted.
func (m *Machine) noteCertified(v types.View) {
	if _, known := m.complaints.endOfGood(v); known || v == 0 || v != m.rec.Voted {
		return
	}
	m.complaints.good[v%goodViews] = timedView{v, m.nowMs}
	m.progress.good.views++
	if v == m.view && m.nowMs > m.viewSinceMs {
		m.progress.good.ms += int64(min(m.nowMs-m.viewSinceMs, m.cfg.TauMs))
	}
}

// addComplaint records a verified view timeout of the current era. Timeouts of the whole era, which request the
// leaderless fallback, are stored in Machine.eraTimeouts.
func (m *Machine) addComplaint(t *types.TimeoutMsg) {
	if t.Body.View == types.ViewEra {
		return
	}
	if m.complaints.byOperator == nil {
		m.complaints.byOperator = map[types.OperatorIndex]timedView{}
	}
	// Anyone can replay an old timeout, which must not replace a later complaint.
	m.complaints.byOperator[t.Signer] = timedView{max(t.Body.View, m.complaints.byOperator[t.Signer].view), m.nowMs}
}

// othersComplain reports whether other operators with more than one third of the stake recently timed out a view or the
// era. Unless anyView is set, only good views that ended recently count. It is also true if this operator has that much
// stake itself, because all others will then join its era timeout.
func (m *Machine) othersComplain(anyView bool) bool {
	if !m.canSign {
		return false
	}
	who := signersOf(m.eraTimeouts)
	for i, c := range m.complaints.byOperator {
		ms, counts := c.ms, true
		if !anyView {
			ms, counts = m.complaints.endOfGood(c.view)
		}
		if counts && m.nowMs < ms+complaintTaus*m.cfg.TauMs {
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
// (Rule R7(c)). If the view of its last complaint was not certified, it complains again at once. Leaders could
// otherwise erase all complaints by withholding the QCs of those views.
func (m *Machine) complain() error {
	if !m.epochOpen || !m.rec.Era.Steady() || m.view == 0 || m.rec.Voted != m.view || m.rec.hasTimedOut(m.view) ||
		m.missesBlocks() || !m.leadersCensor(1) {
		return nil
	}
	c := &m.complaints
	if _, counted := c.endOfGood(c.sent.view); counted && !m.hasPassed(c.sent.ms, m.cfg.TauMs) {
		return nil
	}
	c.sent = timedView{m.view, m.nowMs}
	return m.timeOutView()
}
