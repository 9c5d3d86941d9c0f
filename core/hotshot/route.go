package hotshot

import (
	"slices"

	"github.com/espresso-avs/espresso/core/types"
)

// voteRoute is a way of delivering the votes of a slot to the operators that build its certificate (Rule R3). There
// are five: directRoute, broadcastRoute, treeRoute, hubRoute and gossipRoute. The route affects only latency and cost.
// It cannot affect safety, because every certificate is verified and needs a quorum.
type voteRoute interface {
	// send delivers this node's own vote.
	send(m *Machine, v *types.VoteMsg)
	// keeps reports whether this node needs the voter's vote in order to forward it.
	keeps(m *Machine, s types.Slot, voter types.OperatorIndex) bool
	// allCertify reports whether every operator builds the certificate itself, instead of only the leaders.
	allCertify() bool
	// tallied is called whenever the votes collected for a block may have changed.
	tallied(m *Machine, t *tally)
	// overdue reports whether the votes in the tally show that the next leader has failed to build a certificate from
	// them.
	overdue(m *Machine, t *tally) bool
	// votesLost is called after forged votes were removed from a tally of the slot.
	votesLost(m *Machine, s types.Slot)
}

// routeOf returns the route for the votes of a slot. In a fallback era without hubs, they go to the proposer.
func (m *Machine) routeOf(s types.Slot) voteRoute {
	switch {
	case m.usesHubs() && s.Lane == 0:
		return hubRoute{}
	case m.usesHubs():
		return gossipRoute{}
	case m.usesTree(s):
		return treeRoute{}
	case m.broadcastsVotes(s):
		return broadcastRoute{}
	default:
		return directRoute{}
	}
}

// sendVote delivers this node's own vote.
func (m *Machine) sendVote(v *types.VoteMsg) { m.routeOf(v.Body.Slot).send(m, v) }

// sendVoteTo sends a vote once to each of the recipients. If this node is one of them, it counts the vote itself.
func (m *Machine) sendVoteTo(v *types.VoteMsg, recipients ...types.OperatorIndex) {
	to := make([]types.OperatorIndex, 0, len(recipients))
	for _, c := range recipients {
		if c != m.self && !slices.Contains(to, c) {
			to = append(to, c)
		}
	}
	if slices.Contains(recipients, m.self) {
		m.addVote("", v)
	}
	if len(to) > 0 {
		m.out.add(Send{to, v})
	}
}
