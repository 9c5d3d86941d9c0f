package hotshot

import (
	"slices"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// hubRoute sends each vote to all hubs of the voter's group (Rule R3). Each of them verifies the group's votes, and
// sends its growing aggregate to the next leader, which uses the heaviest one of each group. The proposer only gets the
// aggregates if the next proposal is late. A hub also sends its own vote to both leaders, because that vote may end its
// suspension.
type hubRoute struct{ directRoute }

// gatherPart is the number of aggregates that a hub may send per view timeout and group.
const gatherPart = 32

func (hubRoute) send(m *Machine, v *types.VoteMsg) {
	to := m.ownHubs()
	if m.hubs.isHub {
		to = slices.Concat(m.collectors(v.Body), to)
	}
	m.sendVoteTo(v, to...)
}

func (hubRoute) keeps(m *Machine, _ types.Slot, voter types.OperatorIndex) bool {
	_, serves := m.hubs.groupServing(voter)
	return serves
}

// overdue reports whether the hubs have had reason to send their aggregates to the proposer.
func (hubRoute) overdue(m *Machine, _ *tally) bool { return m.nowMs >= m.viewSinceMs+m.cfg.TauMs/2 }

// groupVotes holds one group's votes for one block, at a hub of that group.
type groupVotes struct {
	voters    types.Bitmap // the operators whose votes have arrived
	count     int          // the number of voters
	sum       types.Part   // the heaviest verified aggregate
	unchecked []types.Part // the votes that are not in sum
	changed   bool         // the next aggregate would differ from the last one that was requested
}

// ignoresVotesOf reports whether this node drops the votes and aggregates that an operator sends. A hub only accepts
// those of other hubs and of its own groups, so its memory for votes does not grow with the whole committee.
func (m *Machine) ignoresVotesOf(sender types.OperatorIndex) bool {
	h := &m.hubs
	_, serves := h.groupServing(sender)
	return m.usesHubs() && (!h.isHub || !serves && !h.all.Has(sender) || h.forgers.Has(sender))
}

// noteForgers records the senders of invalid parts of a requested certificate. The tally may no longer hold those
// parts, because a hub can replace its aggregate while the certificate is being verified.
func (m *Machine) noteForgers(t *tally, bad []types.Part) {
	for _, p := range t.asked {
		if containsPart(bad, p.Part) {
			m.hubs.forgers = m.hubs.forgers.With(p.by)
		}
	}
}

// addToGroup adds a single vote to the aggregate of its group, if this node serves that group.
func (m *Machine) addToGroup(t *tally, p *part) {
	group, serves := m.hubs.groupServing(p.by)
	if !serves {
		return
	}
	if t.groups == nil {
		t.groups = map[int]*groupVotes{}
	}
	if t.groups[group] == nil {
		t.groups[group] = &groupVotes{}
	}
	if g := t.groups[group]; !g.voters.Has(p.by) {
		g.voters, g.count, g.unchecked, g.changed = g.voters.With(p.by), g.count+1, append(g.unchecked, p.Part), true
	}
}

// hasVoteOf reports whether a member of a served group has itself sent this hub a vote for a block. The signers of
// other hubs' aggregates do not count, because they are not verified.
func (m *Machine) hasVoteOf(i types.OperatorIndex, s types.Slot, block types.Hash) bool {
	b := m.ballots[s]
	return b != nil && slices.ContainsFunc(b.tallies, func(t *tally) bool {
		g := t.groups[m.hubs.all.GroupOf(i)]
		return t.vote.Block == block && g != nil && g.voters.Has(i)
	})
}

// gatherVotes requests new aggregates for the proposals of the current view. Unless the wait is over, it only does so
// for groups that have voted completely. Votes for other blocks cost no pairing, because anyone can invent them.
func (m *Machine) gatherVotes(waitIsOver bool) {
	b, v := m.ballots[m.slotOf(m.view)], &m.hubs.view
	if b == nil {
		return
	}
	for _, t := range b.tallies {
		if !slices.ContainsFunc(m.candidates, func(n *blockNode) bool {
			return n.hash == t.vote.Block && n.block.Words.Justify.Rank() == t.vote.Justify
		}) {
			continue
		}
		for _, group := range m.hubs.groups {
			first, end := m.hubs.all.Members(group)
			switch g := t.groups[group]; {
			case g == nil || !g.changed:
			case waitIsOver || g.count == int(end-first):
				m.requestGroupSum(t.vote, g)
			case !v.gathering:
				v.gathering = true
				m.out.add(SetTimer{Timer{TimerGather, t.vote.Slot}, max(1, m.cfg.TauMs/gatherPart)})
			}
		}
	}
}

func (m *Machine) requestGroupSum(vote types.Vote, g *groupVotes) {
	g.changed = false
	if len(g.unchecked) == 0 {
		return
	}
	parts := slices.Clone(g.unchecked)
	if len(g.sum.Signers) > 0 {
		parts = append(parts, g.sum)
	}
	m.out.add(Certify{Vote: vote, Parts: parts, Combine: true})
}

// onHubGatherTimer sends the votes that have arrived since the last aggregate.
func (m *Machine) onHubGatherTimer(s types.Slot) {
	if m.hubs.isHub && s == m.slotOf(m.view) {
		m.hubs.view.gathering = false
		m.gatherVotes(true)
	}
}

// onGroupSum sends a verified aggregate. If some votes were invalid, it drops them, and gatherVotes then tries again.
func (m *Machine) onGroupSum(t *tally, e Certified) {
	if e.Part == nil {
		m.dropParts(t, e.Bad)
		for _, g := range t.groups {
			before := len(g.unchecked)
			g.unchecked = slices.DeleteFunc(g.unchecked, func(p types.Part) bool { return containsPart(e.Bad, p) })
			g.changed = g.changed || len(g.unchecked) < before
		}
		return
	}
	group, _ := m.hubs.all.GroupOfAll(e.Part.Signers)
	g := t.groups[group]
	if g == nil || !g.sum.Signers.Within(e.Part.Signers) || e.Part.Signers.Within(g.sum.Signers) {
		return // A later request has finished first.
	}
	g.sum = *e.Part
	g.unchecked = slices.DeleteFunc(g.unchecked, func(p types.Part) bool { return p.Signers.Within(g.sum.Signers) })
	if to := m.collectors(t.vote); t.vote.Slot.View >= m.view {
		if !m.hubs.view.late {
			to = to[1:]
		}
		m.sendToOthers(&types.GroupVotesMsg{Body: t.vote, From: m.self, Part: g.sum}, to)
	}
}

// sendSumsToProposer runs if the view lasts so long that the next leader may have failed. The proposer then gets this
// hub's aggregates too, so that it can broadcast the certificate.
func (m *Machine) sendSumsToProposer() {
	m.hubs.view.late = true
	b := m.ballots[m.slotOf(m.view)]
	if b == nil {
		return
	}
	for _, t := range b.tallies {
		to := m.collectors(t.vote)
		for _, group := range m.hubs.groups {
			if g := t.groups[group]; g != nil && len(g.sum.Signers) > 0 && to[0] != to[1] {
				m.sendToOthers(&types.GroupVotesMsg{Body: t.vote, From: m.self, Part: g.sum}, to[:1])
			}
		}
	}
}

// onGroupVotes handles a hub's aggregate at a leader. It replaces that hub's earlier aggregate for the group. The
// aggregates of the group's other hubs are retained, because this one is not verified yet.
func (m *Machine) onGroupVotes(from Peer, msg *types.GroupVotesMsg) {
	s := msg.Body.Slot
	if !m.usesHubs() || m.ignoresVotesOf(msg.From) || !m.isTimely(from, s) || s.View+1 < m.view {
		return
	}
	group, ok := m.hubs.all.GroupOfAll(msg.Signers)
	if !ok || !slices.Contains(m.hubs.all.Of(group), msg.From) {
		m.reject(from, verify.OtherSubtree)
		return
	}
	m.hubs.heard = m.hubs.heard.With(msg.From)
	t := m.tallyOf(msg.Body, msg.From)
	if t == nil {
		return
	}
	weight, _ := m.committee.Weight(msg.Signers) // The signers are in the committee.
	p := part{Part: msg.Part, by: msg.From, from: from, size: msg.Signers.Count(), groupWeight: weight, group: group}
	at := slices.IndexFunc(t.parts, func(o part) bool { return o.groupWeight > 0 && o.by == p.by && o.group == group })
	switch {
	case at < 0:
		t.parts = append(t.parts, p)
	case t.parts[at].groupWeight < weight:
		t.parts[at] = p
	default:
		return
	}
	t.count(&p, m.weights)
	m.certifyIfDue(t)
}
