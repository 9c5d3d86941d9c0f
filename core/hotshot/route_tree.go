package hotshot

import (
	"slices"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// treeRoute sends votes up an aggregation tree (Rule R3). It is used in committees of at least Config.TreeFrom
// operators. About √n inner nodes each collect about √n votes, verify their sum, and send it to the next leader.
//
//   - An inner node waits for all of its votes. Once it has half of the stake, it waits at most three times as long as
//     that half took.
//   - If the next leader lacks a quorum, it requests the missing votes directly from the voters.
//   - If no new proposal arrives within half of the view timeout, each voter sends its vote to both leaders, as on the
//     direct route. The current leader then broadcasts the certificate.
//
// An inner node that is offline, lies or omits votes can therefore cause a delay, but cannot suppress a vote. An
// aggregate is never used as evidence, because its list of signers is unverified. Only the resulting certificate is.
type treeRoute struct{}

func (treeRoute) allCertify() bool                   { return false }
func (treeRoute) tallied(m *Machine, t *tally)       { m.waitForSubtree(t) }
func (treeRoute) votesLost(m *Machine, s types.Slot) { m.callMissingVoters(s) }

// overdue reports whether half of the view timeout has passed since the first vote. Voters send their votes straight
// to the proposer only after they have waited that long for the next proposal.
func (treeRoute) overdue(m *Machine, t *tally) bool { return m.nowMs >= t.sinceMs+m.cfg.TauMs/2 }

// usesTree reports whether the votes of a slot travel up the aggregation tree.
func (m *Machine) usesTree(s types.Slot) bool {
	return s.Lane == 0 && !m.usesHubs() && len(m.weights) >= m.cfg.TreeFrom
}

// slotTree caches the aggregation tree of a view.
type slotTree struct {
	slot types.Slot
	root types.OperatorIndex
	tree *committee.Tree
}

// subtreeProgress tracks the collection of votes at a node of the tree.
type subtreeProgress struct {
	expected  types.Weight // stake of the voters that send to this node
	halfVoted bool         // half of that stake has voted
	done      bool         // all votes have arrived, or the wait is over
	sent      bool         // the aggregate has been requested, which happens once per tally
}

// treeOf returns the aggregation tree for a slot, or nil if the slot does not use one. It caches the trees of recent
// views.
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

// keeps reports whether this node is the inner node of the aggregation tree that collects the voter's vote.
func (treeRoute) keeps(m *Machine, s types.Slot, voter types.OperatorIndex) bool {
	t := m.treeOf(s)
	return m.canSign && t.Gathers(m.self) && (voter == m.self || t.Up(voter) == m.self)
}

// send sends this node's vote to its parent in the aggregation tree, and retains it in case it must be sent again
// directly.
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
	// Also send the vote directly to a leader that has already requested it, or needs it to end this node's suspension.
	for _, leader := range m.collectors(v.Body) {
		if m.calls[leader] == s {
			to = append(to, leader)
		}
	}
	if m.isSuspended() {
		to = append(to, m.nextLeader(s))
	}
	m.sendVoteTo(v, to...)
}

// onVoteTimer sends this node's vote directly to the current and the next leader, because the aggregation tree has not
// produced a certificate in time.
func (m *Machine) onVoteTimer(s types.Slot) {
	if v := m.treeVote; v != nil && v.Body.Slot == s && s == m.slotOf(m.view) && m.epochOpen {
		m.sendVoteTo(v, m.collectors(v.Body)...)
	}
}

// onPart handles the combined votes from an inner node of the aggregation tree. They may only have signers from that
// node's subtree, so the aggregates of honest nodes never overlap with others.
func (m *Machine) onPart(from Peer, p *types.PartMsg) {
	s := p.Body.Slot
	if !m.isTimely(from, s) || !m.leadsNext(s) {
		return
	}
	if t := m.treeOf(s); t == nil || !p.Signers.Within(t.Below(p.From)) {
		m.reject(from, verify.OtherSubtree)
		return
	}
	m.addPart(p.Body, part{Part: p.Part, by: p.From, from: from, size: p.Signers.Count()})
}

// waitForSubtree sets the timer for the remaining votes from this node's part of the aggregation tree. Once half
// of the stake has voted, the wait is a multiple of the time that this took, but at most an eighth of the view timeout.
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
	firstMs, factor := m.gatherWait(s)
	switch {
	case t.weight >= c.expected:
		m.sendSubtreeVotes(t)
	case half && !c.halfVoted:
		m.out.add(SetTimer{Timer{TimerGather, s}, min(m.cfg.TauMs/8, 1+factor*(m.nowMs-min(m.nowMs, t.sinceMs)))})
	case first:
		m.out.add(SetTimer{Timer{TimerGather, s}, firstMs})
	}
	c.halfVoted = half
}

// gatherWait returns how long this node waits after the first vote of a slot, and the multiple of the time for half of
// the stake that it waits for the rest. If proposals travel down the tree, the first vote is the node's own, and comes
// a message delay before the leaves have the proposal. The next leader then waits longer, and inner nodes need a
// smaller multiple.
func (m *Machine) gatherWait(s types.Slot) (firstMs, factor uint64) {
	switch {
	case !m.usesRelays():
		return m.cfg.TauMs / 8, 3
	case m.leadsNext(s):
		return m.cfg.TauMs / 4, 3
	default:
		return m.cfg.TauMs / 8, 1
	}
}

// subtreeWeight returns the stake whose votes this node collects: its subtree's, or all of it if this node is the root.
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

// sendSubtreeVotes has the subtree's votes verified and aggregated. onCombined then forwards the result.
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

// onCombined sends a verified aggregate to the next leader. If some votes were invalid, it aggregates again without
// them.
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

// callMissingVoters requests the missing votes directly, if this node is the next leader and the tree did not deliver a
// quorum in time. It does so once per slot.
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
	if missing := m.missingFrom(sum.signers); len(missing) > 0 {
		m.repeatProposal(s, missing)
		m.out.add(Send{missing, &types.VoteRequestMsg{Slot: s, From: m.self}})
	}
}

// onVoteCall handles a request for this node's vote. Only the proposer and the next leader get the vote. If the node
// has not voted yet, it sends the vote when it does. The request can arrive before the proposal that starts its view.
func (m *Machine) onVoteCall(c *types.VoteRequestMsg) {
	s := c.Slot
	if !m.isCurrent(s.Epoch, s.Era) || s.View < m.view || !m.usesTree(s) || !m.canSign {
		return
	}
	m.calls[c.From] = s
	if v := m.treeVote; v != nil && v.Body.Slot == s && slices.Contains(m.collectors(v.Body), c.From) {
		m.sendVoteTo(v, c.From)
	}
}
