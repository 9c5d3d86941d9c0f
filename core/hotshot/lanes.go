package hotshot

import (
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// lanes is what a machine knows of the current fallback era beside its record (Rules R9 and R10).
type lanes struct {
	ownBlocks    [2]*types.ProposalMsg    // F(i,1) and F(i,2), once signed
	best         map[types.Lane]*types.QC // highest certificate of each lane
	done         types.Bitmap             // operators whose lane is done
	ownDone      *types.LaneDoneMsg
	shareAsked   bool // the coin share is to be signed
	ownShare     *types.CoinShareMsg
	shares       []types.Signed[types.Coin]
	shareSigners types.Bitmap // signers of shares

	recentL1     types.L1Ref // where this node reads the stake table if the state that a root names is pruned
	readTimeouts int         // view timeouts for which this node's root has waited for pruned state
}

func newLanes() lanes { return lanes{best: map[types.Lane]*types.QC{}} }

// mayVoteLane. Rule R9: once per lane and height, in this era; its coin ends it.
func mayVoteLane(r *Record, s types.Slot) bool {
	if s.Epoch != r.Epoch || s.Era != r.Era || s.Era.Steady() {
		return false
	}
	_, voted := r.laneVote(s)
	return !voted
}

func (r *Record) laneVote(s types.Slot) (types.Vote, bool) {
	for _, v := range r.LaneVotes {
		if v.Slot == s {
			return v, true
		}
	}
	return types.Vote{}, false
}

// laneJustified. Rule R9: height 1 stands on a certificate that is at least as high as any that the FTC's signers
// named; height 2 on height 1 of its lane.
func laneJustified(b *types.Block) bool {
	s, j := b.Slot, b.Words.Justify
	if s.View == 2 {
		return j == types.Slot{Epoch: s.Epoch, Era: s.Era, View: 1, Lane: s.Lane}
	}
	t := b.TC
	return s.View == 1 && j.Era < s.Era && t != nil && t.Epoch == s.Epoch && t.View == types.ViewEra &&
		t.Era+1 == s.Era && !j.Rank().Less(t.High())
}

// recordLaneVote is the one write that goes with a lane vote (Rule R9). Height 1 counts as in R3; height 2 records the
// lane's certificate, which counts when the coin elects the lane.
func (r *Record) recordLaneVote(rules *ruleset, b *types.Block, hash types.Hash) types.Vote {
	vote := types.Vote{Slot: b.Slot, Block: hash, Justify: b.Words.Justify.Rank()}
	r.LaneVotes = append(r.LaneVotes[:len(r.LaneVotes):len(r.LaneVotes)], vote)
	if rules.countsAtOnce(b.Slot) {
		rules.raiseHighQC(r, &b.Cert)
		if r.HighestJustify.Less(vote.Justify) {
			r.HighestJustify = vote.Justify
		}
	}
	if rules.recordsLaneQC(b.Slot) {
		r.LaneQCs = append(r.LaneQCs[:len(r.LaneQCs):len(r.LaneQCs)], b.Cert)
	}
	return vote
}

// countsAtOnce. Rule R4: highest justify counts a lane vote at once only at height 1.
func countsAtOnce(s types.Slot) bool { return s.View == 1 }

// recordsLaneQC. Rule R9: a vote for height 2 records the certificate of height 1, which the coin may elect.
func recordsLaneQC(s types.Slot) bool { return s.View == 2 }

// resendLaneVote. Rule R10: a lane vote is sent again on every F that is sent again.
func (m *Machine) resendLaneVote(s types.Slot, hash types.Hash) {
	if v, voted := m.rec.laneVote(s); m.canSign && voted && v.Block == hash {
		m.sign(v)
	}
}

// proposeLane. Rule R9: F(i,1) on the high QC with the FTC, F(i,2) on the certificate of F(i,1).
func (m *Machine) proposeLane() {
	lane := types.LaneOf(m.self)
	b := pendingProposal{slot: types.Slot{Epoch: m.rec.Epoch, Era: m.rec.Era, View: 1, Lane: lane}, cert: m.rec.HighQC,
		tc: m.rec.HighTC, urgent: true}
	if m.rec.Lanes[0] != nil {
		first := m.lanes.best[lane]
		if m.rec.Lanes[1] != nil || first == nil || first.Slot.View != 1 {
			return
		}
		b.slot.View, b.cert, b.tc = 2, *first, nil
	}
	m.startProposal(b)
}

// onLaneQC takes a certificate of a lane of this era in: it counts in its lane only, until the coin is out.
func (m *Machine) onLaneQC(q *types.QC) {
	lane := q.Slot.Lane
	if old := m.lanes.best[lane]; old != nil && !old.Rank().Less(q.Rank()) {
		return
	}
	m.lanes.best[lane] = q
	if q.Slot.View == 2 && m.canSign && lane == types.LaneOf(m.self) && m.lanes.ownDone == nil {
		m.lanes.ownDone = &types.LaneDoneMsg{Cert: *q}
		m.out.add(Broadcast{m.lanes.ownDone})
		m.onLaneDone(q)
	}
}

// onLaneDone. Rule R10: on LaneDone of quorum weight release the coin share.
func (m *Machine) onLaneDone(q *types.QC) {
	m.onLaneQC(q)
	m.lanes.done = m.lanes.done.With(types.OperatorIndex(q.Slot.Lane - 1))
	w, err := m.committee.Weight(m.lanes.done)
	if err != nil || w < m.committee.Quorum() || !m.canSign || m.lanes.shareAsked {
		return
	}
	m.lanes.shareAsked = true
	m.sign(coinStatement(m.committee, m.rec.Epoch, m.rec.Era))
}

// resendFallback. Rule R10: until it holds the coin, everybody sends all that it said again, every tau.
func (m *Machine) resendFallback() {
	if t := m.rec.HighTC; t != nil {
		m.out.add(Broadcast{&types.TCMsg{TC: *t}})
	}
	for _, p := range m.lanes.ownBlocks {
		if p != nil {
			m.out.add(Broadcast{p})
		}
	}
	if m.lanes.ownDone != nil {
		m.out.add(Broadcast{m.lanes.ownDone})
	}
	if m.lanes.ownShare != nil {
		m.out.add(Broadcast{m.lanes.ownShare})
	}
}

// sendLaneBlock sends this node's own F once it is signed.
func (m *Machine) sendLaneBlock(s types.Proposal, sig types.Signature) {
	for i, b := range m.rec.Lanes {
		if isProposalOf(b, s) {
			m.lanes.ownBlocks[i] = &types.ProposalMsg{Block: b, Sig: sig, HandOver: m.openingHandOver()}
			m.out.add(Broadcast{m.lanes.ownBlocks[i]})
		}
	}
}

// onFallbackMessage takes the kinds in that only fallback eras have.
func (m *Machine) onFallbackMessage(from Peer, msg types.Message, era types.Era) {
	switch {
	case era < m.rec.Era:
		m.answerOldEra(from, msg, era)
		return
	case era > m.rec.Era:
		m.reject(from, verify.OtherEra) // it comes again
		return
	}
	switch msg := msg.(type) {
	case *types.LaneDoneMsg:
		m.evidence.addQC(m, &msg.Cert)
		m.onLaneDone(&msg.Cert)
	case *types.CoinShareMsg:
		m.addCoinShare(msg.Signed)
	}
}
