package hotshot

import (
	"slices"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// treeRoute is the aggregation tree of Rule R3, in committees of Config.TreeFrom operators and more. About √n inner
// nodes gather the
// votes of as many others each, check their sum and send it to the leader of the next view.
//
//	vote ─► inner node ─► leader v+1 ─► proposal of v+1
//	            │              └ lacks a quorum: calls those whose votes did not come, who send them straight
//	            └ waits for all, but for the last half of the stake only three times as long as the first half took
//	no proposal of v+1 by tau/2: everybody sends its vote to the leaders of v and v+1, as without a tree;
//	leader v broadcasts the certificate
//
// So an inner node that is silent, lies or leaves votes out costs a little time and never a vote. Nothing here is
// signed by whom it names before a pairing said so: parts never enter the window of evidence, the certificates made of
// them do.
type treeRoute struct{}

func (treeRoute) allCertify() bool                   { return false }
func (treeRoute) tallied(m *Machine, t *tally)       { m.waitForSubtree(t) }
func (treeRoute) votesLost(m *Machine, s types.Slot) { m.callMissingVoters(s) }

// overdue reports whether half of the view timeout has passed since the first vote. Voters send their votes straight
// to the proposer only after they have waited that long for the next proposal.
func (treeRoute) overdue(m *Machine, t *tally) bool { return m.nowMs >= t.sinceMs+m.cfg.TauMs/2 }

// usesTree reports whether the votes of a slot travel up the tree.
func (m *Machine) usesTree(s types.Slot) bool { return s.Lane == 0 && len(m.weights) >= m.cfg.TreeFrom }

// slotTree is the tree of a view.
type slotTree struct {
	slot types.Slot
	root types.OperatorIndex
	tree *committee.Tree
}

// subtreeProgress is how far a tally's votes are on their way up.
type subtreeProgress struct {
	expected  types.Weight // how much stake sends its votes here
	halfVoted bool         // that much of it did
	done      bool         // the others had their time, or nobody is missing
	sent      bool         // the part was asked for; there is one of each statement
}

// treeOf is who gathers the votes of a slot; nil: they go straight to the leaders. Votes of two views meet at most, so
// two trees are kept.
func (m *Machine) treeOf(s types.Slot) *committee.Tree {
	if !m.usesTree(s) {
		return nil
	}
	t, root := &m.trees[s.View%types.View(len(m.trees))], m.nextLeader(s)
	if t.slot != s || t.root != root || t.tree == nil {
		*t = slotTree{s, root, m.committee.Tree(s, root)}
	}
	return t.tree
}

// keeps reports whether this node is the inner node that a vote goes through.
func (treeRoute) keeps(m *Machine, s types.Slot, voter types.OperatorIndex) bool {
	t := m.treeOf(s)
	return m.canSign && t.Gathers(m.self) && (voter == m.self || t.Up(voter) == m.self)
}

// send sends one's own vote to who gathers it, and keeps it in case that was in vain.
func (treeRoute) send(m *Machine, v *types.VoteMsg) {
	s := v.Body.Slot
	t := m.treeOf(s)
	m.treeVote = v
	m.out.add(SetTimer{Timer{TimerVote, s}, m.cfg.TauMs / 2})
	up := t.Up(m.self)
	if t.Gathers(m.self) {
		up = m.self
	}
	to := []types.OperatorIndex{up}
	if n := m.forks.nodes[v.Body.Block]; n != nil && n.block.Header.Proposer == m.self {
		to = append(to, m.self)
	}
	// the leader called before this node could vote, or shall see that it lives
	if m.calledSlot == s || m.isSuspended() {
		to = append(to, m.nextLeader(s))
	}
	m.sendVoteTo(v, to...)
}

// onVoteTimer: no certificate came of the vote that went up the tree.
func (m *Machine) onVoteTimer(s types.Slot) {
	if v := m.treeVote; v != nil && v.Body.Slot == s && s == m.slotOf(m.view) && m.epochOpen {
		m.sendVoteTo(v, m.collectors(v.Body)...)
	}
}

// onPart takes what an inner node gathered, from its own subtree only: so honest nodes' parts are disjoint.
func (m *Machine) onPart(from Peer, p *types.PartMsg) {
	s := p.Body.Slot
	if !m.isTimely(from, s) || !m.leadsNext(s) {
		return
	}
	if t := m.treeOf(s); t == nil || !p.Signers.Within(t.Below(p.From)) {
		m.reject(from, verify.OtherSubtree)
		return
	}
	m.addPart(p.Body, part{p.Part, p.From, from, p.Signers.Count()})
}

// waitForSubtree gives who did not vote yet its time: an eighth of tau, or when half of the stake was quicker, three
// times as long as it took.
func (m *Machine) waitForSubtree(t *tally) {
	s, c := t.vote.Slot, &t.subtree
	tree := m.treeOf(s)
	if s.View < m.view || c.done || !m.leadsNext(s) && !tree.Gathers(m.self) {
		return
	}
	first := c.expected == 0
	if first {
		c.expected = m.subtreeWeight(tree)
	}
	half := 2*t.weight >= c.expected
	switch rest := m.cfg.TauMs / 8; {
	case t.weight >= c.expected:
		m.sendSubtreeVotes(t)
	case half && !c.halfVoted:
		m.out.add(SetTimer{Timer{TimerGather, s}, min(rest, 1+3*(m.nowMs-min(m.nowMs, t.sinceMs)))})
	case first:
		m.out.add(SetTimer{Timer{TimerGather, s}, rest})
	}
	c.halfVoted = half
}

// subtreeWeight is the stake whose votes come to this node: its subtree's, or as the root everybody's.
func (m *Machine) subtreeWeight(t *committee.Tree) (w types.Weight) {
	below := t.Below(m.self)
	for i := range m.weights {
		if t.Up(m.self) == m.self || below.Has(types.OperatorIndex(i)) {
			w += m.weights[i]
		}
	}
	return w
}

func (m *Machine) onGatherTimer(s types.Slot) {
	b := m.ballots[s]
	if b == nil || s != m.slotOf(m.view) || !m.epochOpen {
		return
	}
	for _, t := range b.tallies {
		m.sendSubtreeVotes(t)
	}
	m.callMissingVoters(s)
}

// sendSubtreeVotes sends the subtree's votes up: the shell checks their sum first.
func (m *Machine) sendSubtreeVotes(t *tally) {
	t.subtree.done = true
	below := m.treeOf(t.vote.Slot).Below(m.self)
	if t.subtree.sent || len(below) == 0 {
		return
	}
	var own tally
	for _, p := range t.parts {
		if p.Signers.Within(below) {
			own.parts = append(own.parts, p)
		}
	}
	if parts, sum := own.disjoint(m.weights); sum.weight > 0 {
		t.subtree.sent = true
		m.out.add(Certify{Vote: t.vote, Parts: parts, Combine: true})
	}
}

// onCombined takes the answer in: the part goes to the next leader, or once more without the bad votes.
func (m *Machine) onCombined(t *tally, e Certified) {
	if e.Part != nil {
		s := t.vote.Slot
		m.out.add(Send{[]types.OperatorIndex{m.nextLeader(s)}, &types.PartMsg{Body: t.vote, From: m.self,
			Part: *e.Part}})
		return
	}
	if m.dropParts(t, e.Bad); len(e.Bad) > 0 {
		t.subtree.sent = false
		m.sendSubtreeVotes(t)
	}
}

// callMissingVoters asks, once a slot, those whose votes the next leader lacks, when the tree had its time and there is
// no quorum.
func (m *Machine) callMissingVoters(s types.Slot) {
	b := m.ballots[s]
	if m.treeOf(s) == nil || b == nil || b.called || !m.leadsNext(s) || s != m.slotOf(m.view) {
		return
	}
	best := slices.MaxFunc(b.tallies, func(a, b *tally) int { return int(int64(a.weight) - int64(b.weight)) })
	if best.certifying || !best.subtree.done {
		return
	}
	b.called = true
	_, sum := best.disjoint(m.weights)
	var missing []types.OperatorIndex
	for i := range m.weights {
		if o := types.OperatorIndex(i); o != m.self && !sum.signers.Has(o) {
			missing = append(missing, o)
		}
	}
	if len(missing) > 0 {
		m.out.add(Send{missing, &types.VoteRequestMsg{Slot: s, From: m.self}})
	}
}

// onVoteCall answers the next leader with the vote itself, now or as soon as there is one.
func (m *Machine) onVoteCall(c *types.VoteRequestMsg) {
	s := c.Slot
	if !m.epochOpen || s != m.slotOf(m.view) || m.treeOf(s) == nil || !m.canSign || c.From != m.nextLeader(s) {
		return
	}
	m.calledSlot = s
	if v := m.treeVote; v != nil && v.Body.Slot == s {
		m.sendVoteTo(v, c.From)
	}
}
