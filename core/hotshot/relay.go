package hotshot

import (
	"slices"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
)

// Starting with protocol 3, a committee that aggregates its votes in a tree also uses that tree for proposals, timeouts
// and certificates, so that no node sends one message to all others. This file sends messages down the tree, and
// relay_timeouts.go sends timeouts up.
//
// Safety does not depend on the inner nodes. They forward signed messages, and every receiver verifies those in the
// same way as a message that came directly. No rule for signing looks at the path of a message.
//
// Liveness does not depend on them either, because every use of the tree ends in a direct message if it has no effect:
//
//   - The next leader sends the proposal to the operators whose votes it requests. If the view still has no
//     certificate after 5/8 of the view timeout, the proposer does the same. These votes are sent directly. With an
//     honest proposer, every honest operator therefore votes within the view, even if all inner nodes are faulty.
//   - A node whose view does not end repeats its timeout, first to all inner nodes and then to all operators.
//   - A node that has entered a view with a timeout certificate and sees no proposal sends that certificate to the
//     leader. An honest leader therefore enters the view soon after the first honest operator, and its proposal
//     carries the certificate to all others.
//
// Era timeouts, complaints and fallback eras do not use the tree, so progress without timing assumptions is unchanged.

// relayTree is the tree for one slot. It has no root, so every node can compute it without knowing who leads.
type relayTree struct {
	slot  types.Slot
	tree  *committee.Tree
	inner []types.OperatorIndex // in ascending order
}

// relayState is the state for messages that travel along the tree in the current era.
type relayState struct {
	trees     [2]relayTree       // the latest trees for proposals and for timeouts
	proposal  *types.ProposalMsg // latest proposal of a view that this node has been in
	forwarded []types.Hash       // blocks of that proposal's slot that this node has handled
	qcSlot    types.Slot         // slot of the latest quorum certificate that this node has forwarded
	timeouts  timeoutRelay
}

// usesRelays reports whether proposals, timeouts and certificates travel along the tree in the current epoch.
func (m *Machine) usesRelays() bool {
	return m.epochOpen && !m.usesHubs() && len(m.weights) >= m.cfg.TreeFrom &&
		m.committee.Protocol() >= types.ProtocolKeptTable
}

// proposalTree returns the tree for a slot's proposal. Its inner nodes are drawn like those for the slot's votes.
func (m *Machine) proposalTree(s types.Slot) *relayTree { return m.relays.trees[0].load(m, s) }

// timeoutTree returns the tree for the timeouts and certificates that end view v. It is drawn independently of the
// proposal's tree, whose inner nodes may be the reason that the view is late.
func (m *Machine) timeoutTree(v types.View) *relayTree {
	return m.relays.trees[1].load(m, m.slotOf(^v))
}

func (t *relayTree) load(m *Machine, s types.Slot) *relayTree {
	if t.tree != nil && t.slot == s {
		return t
	}
	*t = relayTree{slot: s, tree: m.committee.Tree(s, types.MaxOperators)}
	for i := range types.OperatorIndex(len(m.weights)) {
		if t.tree.Gathers(i) {
			t.inner = append(t.inner, i)
		}
	}
	return t
}

// collector returns the inner node that aggregates an operator's timeout. An inner node aggregates its own.
func (t *relayTree) collector(i types.OperatorIndex) types.OperatorIndex {
	if t.tree.Gathers(i) {
		return i
	}
	return t.tree.Up(i)
}

// children returns the leaves to which an inner node forwards messages. Each leaf has two parents, so with 10% of the
// stake offline only 1% of the leaves miss a message. The leaves of one collector have different second parents.
func (t *relayTree) children(parent types.OperatorIndex, n int) (out []types.OperatorIndex) {
	k := len(t.inner)
	for i := range types.OperatorIndex(n) {
		if t.tree.Gathers(i) {
			continue
		}
		first, _ := slices.BinarySearch(t.inner, t.tree.Up(i))
		second := (first + 1 + int(i)/k%max(1, k-1)) % k
		if t.inner[first] == parent || t.inner[second] == parent {
			out = append(out, i)
		}
	}
	return out
}

// ownChildren returns the leaves to which this node forwards messages, or nil if it is not an inner node.
func (m *Machine) ownChildren(t *relayTree) []types.OperatorIndex {
	if !m.isInner(t) {
		return nil
	}
	return t.children(m.self, len(m.weights))
}

func (m *Machine) isInner(t *relayTree) bool { return m.canSign && t.tree.Gathers(m.self) }

// others returns the operators of all lists in ascending order, without duplicates and without this node.
func (m *Machine) others(lists ...[]types.OperatorIndex) []types.OperatorIndex {
	all := slices.DeleteFunc(slices.Concat(lists...), func(i types.OperatorIndex) bool { return i == m.self })
	slices.Sort(all)
	return slices.Compact(all)
}

// sendToOthers sends a message once to each operator of the lists, except this node.
func (m *Machine) sendToOthers(msg types.Message, lists ...[]types.OperatorIndex) {
	if to := m.others(lists...); len(to) > 0 {
		m.out.add(Send{to, msg})
	}
}

// sendProposal sends this node's signed proposal for a steady view (Rule R2). With the tree, it goes to the inner nodes
// and to the next leader.
func (m *Machine) sendProposal(p *types.ProposalMsg, hash types.Hash) {
	if m.usesHubs() {
		m.proposeToHubs(p, hash)
		return
	}
	if !m.usesRelays() {
		m.out.add(Broadcast{p})
		return
	}
	s := p.Block.Slot
	t := m.proposalTree(s)
	m.relays.proposal, m.relays.forwarded = p, []types.Hash{hash}
	to := m.others(t.inner, m.ownChildren(t), []types.OperatorIndex{m.nextLeader(s)})
	m.out.add(Relay{To: to, Proposal: p, First: true})
	m.out.add(SetTimer{Timer{TimerRepair, s}, m.cfg.TauMs/2 + m.cfg.TauMs/8})
}

// forwardProposal passes an accepted proposal on to this node's children, once per block. The limit on proposals per
// slot bounds the number of blocks.
func (m *Machine) forwardProposal(p *types.ProposalMsg, hash types.Hash) {
	s, r := p.Block.Slot, &m.relays
	if !m.usesRelays() || s.Lane != 0 || s != m.slotOf(m.view) {
		return
	}
	if r.proposal == nil || r.proposal.Block.Slot != s {
		r.proposal, r.forwarded = p, nil
	}
	if slices.Contains(r.forwarded, hash) {
		return
	}
	r.forwarded = append(r.forwarded, hash)
	children := slices.DeleteFunc(m.ownChildren(m.proposalTree(s)), func(i types.OperatorIndex) bool {
		return i == p.Block.Header.Proposer
	})
	if len(children) > 0 {
		m.out.add(Relay{To: children, Proposal: p})
	}
}

// repeatProposal sends the proposal of slot s directly to operators whose votes are missing, because their parents may
// not have forwarded it.
func (m *Machine) repeatProposal(s types.Slot, missing []types.OperatorIndex) {
	if p := m.relays.proposal; p != nil && p.Block.Slot == s {
		m.out.add(Relay{To: missing, Proposal: p})
	}
}

// onRepairTimer runs at the proposer if its view has not ended in time. It sends the proposal to the operators whose
// votes it lacks, and requests those votes directly. It only counts single votes, because the signers of an aggregate
// are not verified yet, and a false one could hide honest operators.
func (m *Machine) onRepairTimer(s types.Slot) {
	if m.highestProposal > s.View {
		return
	}
	var voted types.Bitmap
	if b := m.ballots[s]; b != nil {
		for _, t := range b.tallies {
			for i := range t.parts {
				if p := &t.parts[i]; p.size == 1 && p.Signers.Has(p.by) {
					voted = voted.With(p.by)
				}
			}
		}
	}
	if missing := m.missingFrom(voted); len(missing) > 0 {
		m.repeatProposal(s, missing)
		m.out.add(Send{missing, &types.VoteRequestMsg{Slot: s, From: m.self}})
	}
}

// missingFrom returns the other operators that are not among the signers.
func (m *Machine) missingFrom(signers types.Bitmap) (missing []types.OperatorIndex) {
	for i := range types.OperatorIndex(len(m.weights)) {
		if i != m.self && !signers.Has(i) {
			missing = append(missing, i)
		}
	}
	return missing
}

// sendQC sends the certificate of this node's block to all operators, because the next leader has not (Rule R3).
func (m *Machine) sendQC(q *types.QC) {
	if m.usesHubs() {
		m.sendToHubs(&types.QCMsg{QC: *q}, m.nextLeader(q.Slot))
		m.sendToOthers(&types.QCMsg{QC: *q}, m.hubs.leaves)
		return
	}
	if !m.usesRelays() {
		m.out.add(Broadcast{&types.QCMsg{QC: *q}})
		return
	}
	t := m.timeoutTree(q.Slot.View)
	m.relays.qcSlot = q.Slot
	m.sendToOthers(&types.QCMsg{QC: *q}, t.inner, m.ownChildren(t), []types.OperatorIndex{m.nextLeader(q.Slot)})
}

// forwardQC passes the certificate that started the current view on to this node's children, once.
func (m *Machine) forwardQC(q *types.QC) {
	if m.usesHubs() && viewAfter(q.Slot) == m.slotOf(m.view) && m.highestProposal < m.view {
		m.announceView()
	}
	if !m.usesRelays() || viewAfter(q.Slot) != m.slotOf(m.view) || m.relays.qcSlot == q.Slot ||
		m.highestProposal > q.Slot.View {
		return
	}
	m.relays.qcSlot = q.Slot
	m.sendToOthers(&types.QCMsg{QC: *q}, m.ownChildren(m.timeoutTree(q.Slot.View)))
}

// relayTC relays a timeout certificate that has just ended a view or an era (Rules R1 and R8). With the tree, only the
// inner nodes do so, to each other and to their children.
func (m *Machine) relayTC(tc *types.TC) {
	if m.usesHubs() && tc.View != types.ViewEra {
		return // The hub that builds it sends it to the others, and announceView sends it to the leaves.
	}
	msg := &types.TCMsg{TC: *tc}
	if !m.usesRelays() {
		m.broadcast(msg)
		return
	}
	var leader []types.OperatorIndex
	if tc.View != types.ViewEra && m.canSign {
		next := m.slotOf(tc.View + 1)
		leader = append(leader, m.leaderOn(m.head(), next))
		m.out.add(SetTimer{Timer{TimerLeader, next}, m.cfg.TauMs / 8})
	}
	if t := m.timeoutTree(tc.View); m.isInner(t) {
		m.sendToOthers(msg, t.inner, m.ownChildren(t), leader)
	}
}

// onLeaderTimer sends the timeout certificate that started the current view to its leader, if no proposal has arrived.
func (m *Machine) onLeaderTimer(s types.Slot) {
	if tc := m.rec.HighTC; tc != nil && tc.View+1 == s.View && m.highestProposal < s.View {
		m.sendToOthers(&types.TCMsg{TC: *tc}, []types.OperatorIndex{m.leaderOn(m.head(), s)})
	}
}
