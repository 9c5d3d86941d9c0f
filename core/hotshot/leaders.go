package hotshot

import (
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// The leader of a steady view depends on the parent block, because the chain suspends leaders (see committee.Leaders).
// Votes for a block go to its proposer and to the leader that follows on that block. A node that receives votes for an
// unknown block therefore assumes that it is one of the two.

// comingViews is the number of future leaders that EnteredView lists.
const comingViews = 8

// viewLeader caches the leader of a slot for a given parent block, because every step needs it.
type viewLeader struct {
	slot   types.Slot
	on     types.Hash
	leader types.OperatorIndex
}

// leaders returns the state of leader suspensions after this block.
func (n *blockNode) leaders() committee.Leaders {
	if l := n.agenda.Leaders; l != nil {
		return *l
	}
	return committee.Leaders{}
}

// leadersAfter returns the state of leader suspensions after a child of parent in slot s.
func (m *Machine) leadersAfter(parent *blockNode, com verify.Committee, s types.Slot) committee.Leaders {
	return m.rules.leaders(parent.leaders(), com, &parent.block.Words, s).WithAbsent(com, parent.block, s)
}

// setLeaders stores the state of leader suspensions in the schedule.
func (a *Agenda) setLeaders(l committee.Leaders) {
	if a.Leaders = nil; l.ClockMs > 0 || l.Suspended != nil {
		a.Leaders = &l
	}
}

// committeeOf returns the committee of the current epoch, or of an earlier one while the node catches up.
func (m *Machine) committeeOf(e types.Epoch) (verify.Committee, bool) {
	if m.committee != nil && m.committee.Epoch() == e {
		return m.committee, true
	}
	return m.cfg.Committees.Committee(e)
}

// leaderOn returns the leader of slot s if its parent block is n.
func (m *Machine) leaderOn(n *blockNode, s types.Slot) types.OperatorIndex {
	d := &m.leaders[s.View%types.View(len(m.leaders))]
	if d.slot != s || d.on != n.hash {
		l := n.leaders().At(m.committee, n.block.Slot, s)
		*d = viewLeader{s, n.hash, l.Of(m.committee, s)}
	}
	return d.leader
}

func viewAfter(s types.Slot) types.Slot {
	s.View++
	return s
}

// leadsAfter reports whether this node leads the view after block n.
func (m *Machine) leadsAfter(n *blockNode) bool {
	return m.canSign && m.leaderOn(n, viewAfter(n.block.Slot)) == m.self
}

// head returns the block of the high QC, or the last decided block if this node does not have that block.
func (m *Machine) head() *blockNode {
	if n := m.forks.nodes[m.rec.HighQC.Block]; n != nil {
		return n
	}
	return m.forks.tip
}

// certifiedBelow returns the highest certified block that this node knows below view v.
func (m *Machine) certifiedBelow(v types.View) *blockNode {
	n := m.head()
	for s := m.slotOf(v); n.parent != nil && n.block.Slot.Lane == 0 && !n.block.Slot.Rank().Less(s.Rank()); {
		n = n.parent
	}
	return n
}

// blockAt returns a candidate or certified block of the slot, or nil.
func (m *Machine) blockAt(s types.Slot) *blockNode {
	for _, n := range m.candidates {
		if n.block.Slot == s {
			return n
		}
	}
	for n := m.forks.nodes[m.rec.HighQC.Block]; n != nil && !n.block.Slot.Rank().Less(s.Rank()); n = n.parent {
		if n.block.Slot == s {
			return n
		}
	}
	return nil
}

// nextLeader returns the leader of the view after slot s. If the slot's block is not known yet, it assumes that the
// block extends the highest certified one.
func (m *Machine) nextLeader(s types.Slot) types.OperatorIndex {
	if n := m.blockAt(s); n != nil {
		return m.leaderOn(n, viewAfter(s))
	}
	n := m.certifiedBelow(s.View)
	l := m.leadersAfter(n, m.committee, s)
	return l.Of(m.committee, viewAfter(s))
}

func (m *Machine) leadsNext(s types.Slot) bool { return m.canSign && m.nextLeader(s) == m.self }

// comingLeaders returns the leaders of the current view and the following ones, assuming that no view fails. The list
// ends with the epoch's last block, because the closing blocks after it contain no transactions. patient reports
// whether the current leader will wait for transactions (Rule R2).
func (m *Machine) comingLeaders() (leaders []types.OperatorIndex, patient bool) {
	if !m.epochOpen || !m.rec.Era.Steady() {
		return nil, false
	}
	s, n := m.slotOf(m.view), m.certifiedBelow(m.view)
	left := m.cfg.Params.Last(m.rec.Epoch) - min(n.block.Height, m.cfg.Params.Last(m.rec.Epoch))
	if left == 0 {
		return nil, false
	}
	leaders, patient = append(leaders, m.leaderOn(n, s)), followsView(s, m.rec.HighQC.Slot) && !m.forks.isUrgent(n)
	l := m.leadersAfter(n, m.committee, s)
	for range min(comingViews, left-1) {
		s.View++
		leaders = append(leaders, l.Of(m.committee, s))
	}
	return leaders, patient
}

// collectsVotes reports whether this node builds the certificate for a vote's block. next reports whether it does so
// immediately, which is the case for the next leader, the proposer in a fallback era, and every node if votes are
// broadcast. The block's proposer only builds it later, if the next leader fails.
func (m *Machine) collectsVotes(v types.Vote) (builds, next bool) {
	if !m.canSign || v.Slot.Lane != 0 {
		own := m.canSign && v.Slot.Lane == types.LaneOf(m.self)
		return own, own
	}
	n := m.forks.nodes[v.Block]
	if n == nil {
		return true, true
	}
	next = m.leadsAfter(n) || m.routeOf(v.Slot).allCertify()
	return next || n.block.Header.Proposer == m.self, next
}
