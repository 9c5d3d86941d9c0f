package hotshot

import (
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// Who leads a steady view depends on the block below it (docs/protocol.md, section 5, committee.Leaders). So votes for
// a block go to its proposer and to who leads on top of it, and whoever gets votes for a block that it does not know
// yet is one of them.

// comingViews is how far ahead Entered tells who leads.
const comingViews = 8

// viewLeader remembers who leads a slot on top of a block: every vote and every step asks.
type viewLeader struct {
	slot   types.Slot
	on     types.Hash
	leader types.OperatorIndex
}

// leaders is what the chain up to this block says about who leads next.
func (n *blockNode) leaders() committee.Leaders {
	if l := n.agenda.Leaders; l != nil {
		return *l
	}
	return committee.Leaders{}
}

// lead adds to a block's agenda who leads after it.
func (a *Agenda) lead(l committee.Leaders) {
	if a.Leaders = nil; l.ClockMs > 0 || l.Suspended != nil {
		a.Leaders = &l
	}
}

// committeeOf is the table of a block's epoch: this one's, or one before while the node catches up.
func (m *Machine) committeeOf(e types.Epoch) (verify.Committee, bool) {
	if m.committee != nil && m.committee.Epoch() == e {
		return m.committee, true
	}
	return m.cfg.Committees.Committee(e)
}

// leaderOn is who leads a slot of this epoch on top of a block.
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

// leadsAfter reports whether this node leads the view after a block.
func (m *Machine) leadsAfter(n *blockNode) bool {
	return m.canSign && m.leaderOn(n, viewAfter(n.block.Slot)) == m.self
}

// head is the block of the highest certificate; the tip while this node lacks it.
func (m *Machine) head() *blockNode {
	if n := m.forks.nodes[m.rec.HighQC.Block]; n != nil {
		return n
	}
	return m.forks.tip
}

// top is the highest certified block below a view that this node knows.
func (m *Machine) top(v types.View) *blockNode {
	n := m.head()
	for s := m.slotOf(v); n.parent != nil && n.block.Slot.Lane == 0 && !n.block.Slot.Rank().Less(s.Rank()); {
		n = n.parent
	}
	return n
}

// at is a block of a slot: a candidate, or one with a certificate.
func (m *Machine) at(s types.Slot) *blockNode {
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

// nextLeader is who leads the view after a slot: on top of its block, or before that is known, of any on the highest
// certificate.
func (m *Machine) nextLeader(s types.Slot) types.OperatorIndex {
	if n := m.at(s); n != nil {
		return m.leaderOn(n, viewAfter(s))
	}
	n := m.top(s.View)
	l := n.leaders().Next(m.committee, &n.block.Words, s)
	return l.Of(m.committee, viewAfter(s))
}

func (m *Machine) leadsNext(s types.Slot) bool { return m.canSign && m.nextLeader(s) == m.self }

// coming are the leaders of the current view and of those after it, if each gets its block, up to the epoch's last one:
// closing blocks order nothing. patient says that the current one waits for transactions (Rule R2).
func (m *Machine) coming() (leaders []types.OperatorIndex, patient bool) {
	if !m.epochOpen || !m.rec.Era.Steady() {
		return nil, false
	}
	s, n := m.slotOf(m.view), m.top(m.view)
	left := m.cfg.Params.Last(m.rec.Epoch) - min(n.block.Height, m.cfg.Params.Last(m.rec.Epoch))
	if left == 0 {
		return nil, false
	}
	leaders, patient = append(leaders, m.leaderOn(n, s)), followsView(s, m.rec.HighQC.Slot) && !m.forks.isUrgent(n)
	l := n.leaders().Next(m.committee, &n.block.Words, s)
	for range min(comingViews, left-1) {
		s.View++
		leaders = append(leaders, l.Of(m.committee, s))
	}
	return leaders, patient
}

// collectsVotes reports whether this node makes the certificate of a vote's block: as its proposer, or at once (next)
// as leader of the view after it or of its lane, or because everybody does.
func (m *Machine) collectsVotes(v types.Vote) (makes, next bool) {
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
