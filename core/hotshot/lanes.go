package hotshot

import (
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// lanes is the state of the current fallback era that is not in the safety record (Rules R9 and R10). In such an era,
// every operator proposes its own chain of two blocks, called a lane.
type lanes struct {
	ownBlocks    [2]*types.ProposalMsg    // this node's two proposals, once they are signed
	best         map[types.Lane]*types.QC // highest certificate of each operator's chain
	done         types.Bitmap             // operators whose two fallback blocks are both certified
	ownDone      *types.LaneDoneMsg
	shareAsked   bool // this node has requested the signature for its coin share
	ownShare     *types.CoinShareMsg
	shares       []types.Signed[types.Coin]
	shareSigners types.Bitmap // signers of shares
	declined     bool         // this node has revealed the coin instead of voting to keep the stake table

	// ownVotes holds this node's signed votes, so that repeating one needs no write and no signature.
	ownVotes map[types.Slot]*types.VoteMsg

	// recentL1 is the L1 block at which this node reads the stake table if the state of the L1 block that a proposed
	// table refers to is pruned.
	recentL1 types.L1Ref
	// readTimeouts counts the view timeouts for which this node's proposal of a future stake table has waited for
	// pruned L1 state.
	readTimeouts int
}

func newLanes() lanes {
	return lanes{best: map[types.Lane]*types.QC{}, ownVotes: map[types.Slot]*types.VoteMsg{}}
}

// mayVoteLane reports whether this node may vote in a slot of a lane, which is one operator's chain in a fallback era
// (Rule R9). It votes at most once per slot, and only in its current era. As in a steady era, two quorums overlap in an
// honest node, so each slot certifies at most one block.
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

// laneJustified reports whether a block of a lane (one operator's chain in a fallback era) extends the right
// certificate (Rule R9). The first block must extend a certificate at least as high as any in the certificate that
// ended the steady era, so that it preserves every block committed there. The second block must extend the first block
// of the same lane.
func laneJustified(b *types.Block) bool {
	s, j := b.Slot, b.Words.Justify
	if s.View == 2 {
		return j == types.Slot{Epoch: s.Epoch, Era: s.Era, View: 1, Lane: s.Lane}
	}
	t := b.TC
	return s.View == 1 && j.Era < s.Era && t != nil && t.Epoch == s.Epoch && t.View == types.ViewEra &&
		t.Era+1 == s.Era && !j.Rank().Less(t.High())
}

// recordLaneVote updates the safety record for a vote in a lane (one operator's chain in a fallback era), and returns
// the vote (Rule R9). A vote for the first block locks the node immediately. A vote for the second block stores the
// lane's certificate, which only locks the node if the coin elects that lane.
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

// countsAtOnce reports whether a vote in a fallback era raises Record.HighestJustify immediately, instead of only if
// the common coin elects that chain (Rule R4).
func countsAtOnce(s types.Slot) bool { return s.View == 1 }

// recordsLaneQC reports whether a vote in a lane (one operator's chain in a fallback era) stores the certificate of
// that lane's first block (Rule R9).
func recordsLaneQC(s types.Slot) bool { return s.View == 2 }

// resendLaneVote repeats this node's vote when a block of a fallback era is received again, because the vote may have
// been lost (Rule R10). With hubs, publishSums does that instead.
func (m *Machine) resendLaneVote(s types.Slot, hash types.Hash) {
	switch v, voted := m.rec.laneVote(s); {
	case !m.canSign || !voted || v.Block != hash || m.usesHubs():
	case m.lanes.ownVotes[s] != nil:
		m.sendVote(m.lanes.ownVotes[s])
	default:
		m.sign(v) // The node has restarted since it voted.
	}
}

// proposeLane proposes the next block of this node's own two-block chain (lane) in a fallback era (Rule R9). The first
// block extends the high QC, and the second extends the first.
func (m *Machine) proposeLane() {
	lane := types.LaneOf(m.self)
	if !m.hasLane(lane) {
		return
	}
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

// onLaneQC handles the certificate of a lane (one operator's chain) in the current fallback era. It has no effect
// outside that lane until the common coin has elected a lane.
func (m *Machine) onLaneQC(q *types.QC) {
	lane := q.Slot.Lane
	if old := m.lanes.best[lane]; old != nil && !old.Rank().Less(q.Rank()) {
		return
	}
	m.lanes.best[lane] = q
	if q.Slot.View == 2 && m.canSign && lane == types.LaneOf(m.self) && m.lanes.ownDone == nil {
		m.lanes.ownDone = &types.LaneDoneMsg{Cert: *q}
		m.broadcast(m.lanes.ownDone)
		m.onLaneDone(q)
	}
}

// onLaneDone releases this node's share of the common coin once a quorum of operators have had both blocks of their
// fallback chains (lanes) certified (Rule R10). An earlier release would let an adversary learn the elected lane in
// time to delay it.
func (m *Machine) onLaneDone(q *types.QC) {
	m.onLaneQC(q)
	m.lanes.done = m.lanes.done.With(types.OperatorIndex(q.Slot.Lane - 1))
	if m.lanesAreDone() {
		m.revealCoin()
	}
}

// revealCoin signs this node's share of the coin, once.
func (m *Machine) revealCoin() {
	if m.canSign && !m.lanes.shareAsked {
		m.lanes.shareAsked = true
		m.signCoinShare()
	}
}

// resendFallback resends this node's messages of the fallback era. It runs after every view timeout until the coin is
// known (Rule R10). A mesh omits certified blocks, because they need no more votes and carry payload shares.
func (m *Machine) resendFallback() {
	if t := m.rec.HighTC; t != nil {
		m.broadcast(&types.TCMsg{TC: *t})
	}
	best := m.lanes.best[types.LaneOf(m.self)]
	for _, p := range m.lanes.ownBlocks {
		if p != nil && (best == nil || best.Slot.View < p.Block.Slot.View || m.usesHubs()) {
			m.broadcast(p)
		}
	}
	if m.lanes.ownDone != nil {
		m.broadcast(m.lanes.ownDone)
	}
	if m.lanes.ownShare != nil {
		m.broadcast(m.lanes.ownShare)
	}
}

// sendLaneBlock broadcasts a block that this node proposes in a fallback era, once it is signed.
func (m *Machine) sendLaneBlock(s types.Proposal, sig types.Signature) {
	for i, b := range m.rec.Lanes {
		if isProposalOf(b, s) {
			m.lanes.ownBlocks[i] = &types.ProposalMsg{Block: b, Sig: sig, HandOver: m.openingHandOver()}
			m.broadcast(m.lanes.ownBlocks[i])
		}
	}
}

// onFallbackMessage handles the message types that exist only in fallback eras.
func (m *Machine) onFallbackMessage(from Peer, msg types.Message, era types.Era) {
	switch {
	case era < m.rec.Era:
		m.sendCoinToLaggingPeer(from, msg, era)
		return
	case era > m.rec.Era:
		m.reject(from, verify.OtherEra) // the sender will resend it
		return
	}
	switch msg := msg.(type) {
	case *types.LaneDoneMsg:
		m.evidence.addQC(m, &msg.Cert)
		m.onLaneDone(&msg.Cert)
	case *types.CoinShareMsg:
		if !m.usesHubs() {
			m.addCoinShare(msg.Signed)
		}
	}
}
