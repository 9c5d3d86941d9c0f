package hotshot

import (
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// This file sends timeouts up the tree (Rule R4). A leaf sends its timeout to one inner node. Each inner node sends the
// aggregate of its subtree to the other inner nodes, so all of them can build the certificate, and there is no root
// that could fail. relay.go explains why faulty inner nodes can only cause a delay.

// timeoutRelay is the state of an inner node that collects timeouts.
type timeoutRelay struct {
	view     types.View                        // the view that parts, sent and waiting belong to
	parts    map[types.OperatorIndex]*types.TC // heaviest aggregate of each subtree, by its inner node
	sent     int                               // number of signers in the last aggregate that this node sent
	waiting  bool                              // TimerPart is set
	answerMs map[types.OperatorIndex]uint64    // when each lagging operator was last sent a certificate
}

// collected returns the state for the current view.
func (m *Machine) collected() *timeoutRelay {
	r := &m.relays.timeouts
	if r.view != m.view {
		*r = timeoutRelay{view: m.view, answerMs: r.answerMs}
	}
	return r
}

// sendsTimeoutUp reports whether a new timeout of this node goes up the tree. An era timeout and a complaint about
// censorship do not, because all operators must count them even if no certificate forms (Rule R7).
func (m *Machine) sendsTimeoutUp(t types.Timeout) bool {
	return m.usesRelays() && t.View != types.ViewEra && !m.leadersCensor(1)
}

// sendTimeoutUp sends this node's timeout to its inner node.
func (m *Machine) sendTimeoutUp() {
	m.sendToOthers(m.timeoutMessage(), []types.OperatorIndex{m.timeoutTree(m.view).collector(m.self)})
	m.out.add(SetTimer{Timer{TimerRetry, m.slotOf(m.view)}, m.cfg.TauMs/2 - m.cfg.TauMs/8})
}

// retryTimeout sends this node's timeout to all inner nodes, because the view has not ended. One honest inner node is
// then enough to build the certificate.
func (m *Machine) retryTimeout() {
	if m.ownTimeout != nil {
		m.sendToOthers(m.timeoutMessage(), m.timeoutTree(m.view).inner)
	}
}

// collectTimeout schedules the next aggregate if a timeout of the current view comes from this node's subtree. The
// aggregate is sent when the subtree is complete, or else after a sixteenth of the view timeout.
func (m *Machine) collectTimeout(t *types.TimeoutMsg) error {
	if !m.usesRelays() || t.Body.View != m.view {
		return nil
	}
	tree := m.timeoutTree(m.view)
	if !m.isInner(tree) || tree.collector(t.Signer) != m.self {
		return nil
	}
	if all, size := m.subtreeTimeouts(); all.signers.Count() == size {
		return m.sendTimeoutPart()
	}
	if r := m.collected(); !r.waiting {
		r.waiting = true
		m.out.add(SetTimer{Timer{TimerPart, m.slotOf(m.view)}, max(1, m.cfg.TauMs/16)})
	}
	return nil
}

// subtreeTimeouts returns the timeouts of the current view from this node's subtree, and the size of that subtree.
func (m *Machine) subtreeTimeouts() (all timeoutSum, size int) {
	for i := range m.timeoutTree(m.view).tree.Below(m.self).All() {
		if t := m.timeouts[i]; t != nil && t.Body.View == m.view {
			all.addTimeout(t)
		}
		size++
	}
	return all, size
}

// sendTimeoutPart sends the aggregate of this node's subtree to the other inner nodes, if it has new signers.
func (m *Machine) sendTimeoutPart() error {
	r := m.collected()
	r.waiting = false
	all, _ := m.subtreeTimeouts()
	if all.signers.Count() <= r.sent {
		return nil
	}
	r.sent = all.signers.Count()
	part, err := m.aggregateTimeouts(&all, m.view)
	if part != nil {
		m.sendToOthers(&types.TimeoutPartMsg{Part: *part}, m.timeoutTree(m.view).inner)
	}
	return err
}

// onTimeoutPart handles a verified aggregate of timeouts. All of its signers must belong to one subtree, so the
// retained aggregates never overlap, and a faulty inner node cannot displace the aggregate of another one.
func (m *Machine) onTimeoutPart(from Peer, part *types.TC) error {
	if m.isForeignHandOver(&part.Highest) {
		m.reject(from, verify.BadHandOver)
		return nil
	}
	if m.usesHubs() {
		return m.onGroupTimeouts(from, part)
	}
	if err := m.onCoin(from, part.Coin, nil); err != nil || !m.usesRelays() || !m.isCurrent(part.Epoch, part.Era) {
		return err
	}
	if err := m.onQC(from, &part.Highest); err != nil || !m.isCurrent(part.Epoch, part.Era) || part.View != m.view {
		return err
	}
	if !m.rules.namesOwnLanes(m, part.Era, part.Elected) {
		m.reject(from, verify.OtherLanes)
		return nil
	}
	var all timeoutSum
	all.addPart(part)
	tree := m.timeoutTree(m.view)
	inner := tree.collector(all.signers.Max() - 1)
	if !all.signers.Within(tree.tree.Below(inner)) {
		m.reject(from, verify.OtherSubtree)
		return nil
	}
	r := m.collected()
	if r.parts == nil {
		r.parts = map[types.OperatorIndex]*types.TC{}
	}
	if old := r.parts[inner]; old == nil || m.weightOf(old) < m.weightOf(part) {
		r.parts[inner], m.timeoutsChanged = part, true
	}
	return nil
}

// formTCFromParts builds the timeout certificate for the current view from the aggregates, and from the single timeouts
// that they lack (Rule R5).
func (m *Machine) formTCFromParts() error {
	parts := m.collected().parts
	if len(parts) == 0 {
		return nil
	}
	var all timeoutSum
	for _, inner := range m.timeoutTree(m.view).inner {
		if part := parts[inner]; part != nil {
			all.addPart(part)
		}
	}
	for _, t := range m.timeouts {
		if t != nil && t.Body.View == m.view && !all.signers.Has(t.Signer) {
			all.addTimeout(t)
		}
	}
	return m.certifyTimeouts(&all, m.view)
}

// answerLateTimeout sends the certificate that started the current view to an operator that is still in an earlier one,
// because its parents may not have forwarded it. Only the inner nodes of that operator's view respond, at most twice
// per view timeout.
func (m *Machine) answerLateTimeout(t *types.TimeoutMsg) {
	if !m.usesRelays() || t.Body.View >= m.view || !m.isInner(m.timeoutTree(t.Body.View)) {
		return
	}
	r := m.collected()
	if last, told := r.answerMs[t.Signer]; told && m.nowMs >= last && m.nowMs < last+m.cfg.TauMs/2 {
		return
	}
	if r.answerMs == nil {
		r.answerMs = map[types.OperatorIndex]uint64{}
	}
	r.answerMs[t.Signer] = m.nowMs
	to := []types.OperatorIndex{t.Signer}
	switch tc := m.rec.HighTC; {
	case viewAfter(m.rec.HighQC.Slot) == m.slotOf(m.view):
		m.sendToOthers(&types.QCMsg{QC: m.rec.HighQC}, to)
	case tc != nil:
		m.sendToOthers(&types.TCMsg{TC: *tc}, to)
	}
}
