package hotshot

import "github.com/espresso-avs/espresso/core/types"

// directRoute sends each vote straight to the block's proposer and to the leader of the next view. The next leader
// includes the certificate in its proposal. The proposer broadcasts the certificate if that proposal does not arrive.
// In a fallback era, the vote goes only to the proposer.
type directRoute struct{}

func (directRoute) send(m *Machine, v *types.VoteMsg) {
	if lane := v.Body.Slot.Lane; lane != 0 {
		m.sendVoteTo(v, types.OperatorIndex(lane-1))
		return
	}
	m.sendVoteTo(v, m.collectors(v.Body)...)
}

func (directRoute) keeps(*Machine, types.Slot, types.OperatorIndex) bool { return false }
func (directRoute) allCertify() bool                                     { return false }
func (directRoute) tallied(*Machine, *tally)                             {}
func (directRoute) overdue(*Machine, *tally) bool                        { return false }
func (directRoute) votesLost(*Machine, types.Slot)                       {}

// collectors returns the proposer of the vote's block and the leader of the following view.
func (m *Machine) collectors(v types.Vote) []types.OperatorIndex {
	if n := m.forks.nodes[v.Block]; n != nil {
		return []types.OperatorIndex{n.block.Header.Proposer, m.leaderOn(n, viewAfter(v.Slot))}
	}
	return []types.OperatorIndex{m.leaderOn(m.certifiedBelow(v.Slot.View), v.Slot), m.nextLeader(v.Slot)}
}
