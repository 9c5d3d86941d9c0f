package hotshot

import (
	"fmt"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// epochChange is the state for entering an epoch and for peers that are in a different one.
type epochChange struct {
	openingBlock types.Hash                     // last block of the previous epoch
	highestEpoch types.Epoch                    // highest epoch seen in any message
	askedMs      uint64                         // when this node last requested the proof that ends its epoch
	asked        bool                           // whether askedMs is valid
	answeredMs   map[types.OperatorIndex]uint64 // when each lagging operator last got the end-of-epoch proof
}

// enterEpoch resets the safety record for a new epoch, given the proof h that the previous one has ended (Rule R12).
// The old votes can be forgotten, because the node never signs anything of an earlier epoch again.
func (r *Record) enterEpoch(h *types.HandOverMsg, cert types.QC) {
	*r = Record{Epoch: h.Into, HighQC: cert, HandOver: h}
}

// onHandOver handles a verified handover, the proof that an epoch's last block is final (Rule R12). It ends the current
// epoch even if this node does not have the epoch's last block yet.
func (m *Machine) onHandOver(from Peer, h *types.HandOverMsg) error {
	if h.Into != m.rec.Epoch+1 || !m.epochOpen {
		return nil // outdated, or for an epoch that this node has not reached
	}
	return m.leaveEpoch(from, h)
}

// leaveEpoch permanently ends the current epoch. The record moves to the next epoch before its committee is known.
func (m *Machine) leaveEpoch(from Peer, h *types.HandOverMsg) error {
	m.rec.enterEpoch(h, m.rules.openingQC(h))
	m.out.persist, m.out.signs = true, m.out.signs[:0] // cancel signing requests of the old epoch
	m.out.add(m.handOverEffect(from, h))               // relay once
	m.resetEpoch()
	return m.decideLastBlock(from)
}

// resetEpoch clears all state of the previous epoch.
func (m *Machine) resetEpoch() {
	m.epochOpen, m.canSign, m.committee, m.view, m.highestProposal = false, false, nil, 0, 0
	m.epochChange.openingBlock = m.genesis
	if h := m.rec.HandOver; h != nil {
		m.epochChange.openingBlock = h.HandOver.Last.Hash()
	}
	m.epochChange.answeredMs = map[types.OperatorIndex]uint64{}
	m.timeouts, m.eraTimeouts, m.ownTimeout, m.timeoutsChanged = nil, nil, nil, false
	m.progress.reset(m.cfg.TauMs)
	m.following, m.hubs, m.gossip, m.overdue = following{}, hubState{}, gossipState{}, overdueState{}
	m.lanes, m.eraAnsweredMs, m.complaints = newLanes(), map[types.OperatorIndex]uint64{}, complaints{}
	m.alive = map[types.OperatorIndex]signOfLife{}
	m.candidates, m.pending, m.leaders = nil, pendingProposal{}, [8]viewLeader{}
	m.ballots, m.evidence = make(map[types.Slot]*ballot), newEvidenceWindow()
	m.roots, m.relays, m.calls = newRoots(), relayState{}, map[types.OperatorIndex]types.Slot{}
}

// decideLastBlock commits the previous epoch's last block, which the handover proves final, and then requests the new
// committee. It fetches the block and its ancestors first if necessary.
func (m *Machine) decideLastBlock(from Peer) error {
	f := &m.forks
	if f.tip.hash == m.epochChange.openingBlock {
		return m.requestCommittee()
	}
	last := m.cfg.Params.Last(m.rec.Epoch - 1)
	if f.tip.block.Height >= last {
		return m.conflict(m.proofOf(nil, nil), nil)
	}
	if n := f.nodes[m.epochChange.openingBlock]; n != nil {
		return m.decide(n, nil, nil)
	}
	m.fetchBlock(from, missingBlock{m.epochChange.openingBlock, int(min(fetchChain, last-f.tip.block.Height-1))})
	return nil
}

func (m *Machine) requestCommittee() error {
	a := &m.forks.tip.agenda
	if a.Next.Epoch != m.rec.Epoch {
		return fmt.Errorf("%w: the epoch schedule at height %d leads to epoch %d, but the handover leads to %d",
			ErrState,
			m.forks.tip.block.Height, a.Next.Epoch, m.rec.Epoch)
	}
	if p := a.Next.Protocol; !m.cfg.supports(p) {
		m.out.add(UnsupportedProtocol{Epoch: a.Next.Epoch, Protocol: p})
		return nil
	}
	m.out.add(OpenEpoch{Plan: a.Next, Seed: a.NextSeed(), Missed: a.Missed})
	return nil
}

// onEpochOpened starts the epoch that the safety record is in, now that its committee is known.
func (m *Machine) onEpochOpened(e types.Epoch) error {
	if m.epochOpen || e != m.rec.Epoch || m.forks.tip.hash != m.epochChange.openingBlock {
		return nil
	}
	com, ok := m.cfg.Committees.Committee(e)
	if !ok {
		return fmt.Errorf("%w: epoch %d was opened without its stake table", ErrState, e)
	}
	m.forks.forgetOrphans()
	// All nodes know that the last block of an epoch is final.
	m.forks.tip.finalHeight = m.forks.tip.block.Height
	m.joinCommittee(com)
	m.restartView()
	m.dealCoin()
	m.epochChange.asked = false
	m.fetchHandOver("")
	return m.resumeRecord()
}

// joinCommittee adopts the committee of the epoch that the safety record is in, as a member or as an observer.
func (m *Machine) joinCommittee(com verify.Committee) {
	m.epochOpen, m.committee, m.weights = true, com, com.Weights()
	self, member := m.membership()
	m.self, m.canSign = self, member && !m.recordLost
	if m.joinHubs(member); !m.usesHubs() {
		m.timeouts, m.eraTimeouts = make([]*types.TimeoutMsg, com.N()), make([]*types.TimeoutMsg, com.N())
	}
	m.view = 0
	if !m.rec.Era.Steady() {
		return
	}
	m.view = max(m.rec.Voted, m.rec.TimedOut)
	if q := m.rec.HighQC.Slot; q.Era == m.rec.Era {
		m.view = max(m.view, q.View+1)
	}
	if tc := m.rec.HighTC; tc != nil && tc.Era == m.rec.Era {
		m.view = max(m.view, tc.View+1)
	}
}

// membership returns this operator's index in the current committee, and whether this node can sign for it.
func (m *Machine) membership() (types.OperatorIndex, bool) {
	self, member := m.committee.Index(m.cfg.Operator)
	return self, member && (m.cfg.HasOtherKey == nil || !m.cfg.HasOtherKey(m.rec.Epoch))
}

// closeEpoch builds the handover, which proves that the epoch has ended, if the last decided block (the tip) is the
// last block of its epoch. closing lists the empty closing blocks that were committed above the tip, and q certifies
// their child. Different nodes may use different pairs of certificates, but all pairs result in the same handover
// certificate.
func (m *Machine) closeEpoch(closing []*blockNode, child *blockNode, q *types.QC) error {
	tip := m.forks.tip
	if tip.block.Height != m.cfg.Params.Last(tip.block.Slot.Epoch) {
		return nil
	}
	if m.rec.Epoch == tip.block.Slot.Epoch+1 {
		return m.decideLastBlock("")
	}
	h := &types.HandOverMsg{Into: m.rec.Epoch + 1, HandOver: types.HandOver{Last: tip.block.Words,
		First: child.block.Cert, Second: *q, Coin: m.coinFor(q)}}
	for _, n := range closing {
		h.HandOver.Closing = append(h.HandOver.Closing, n.block.Words)
	}
	h.HandOver.Closing = append(h.HandOver.Closing, child.block.Words)
	return m.leaveEpoch("", h)
}

// chainTo returns the blocks after below, up to and including n, in ascending order.
func chainTo(below, n *blockNode) (path []*blockNode) {
	for ; n != nil && n != below; n = n.parent {
		path = append([]*blockNode{n}, path...)
	}
	return path
}

// onOtherEpoch handles a message that is not from the epoch that this node is running.
func (m *Machine) onOtherEpoch(from Peer, msg types.Message) error {
	e := msg.Epoch()
	switch h := carriedHandOver(msg); {
	case h != nil && h.Into == m.rec.Epoch+1:
		return m.onHandOver(from, h)
	case e+1 == m.rec.Epoch:
		m.sendHandOverToLaggingPeer(from, msg)
	case e > m.rec.Epoch:
		m.noteLaterEpoch(from, e)
	case e == m.rec.Epoch:
		// This node has not opened the message's epoch yet, so it drops the message. The sender will resend anything
		// important.
	default:
		m.reject(from, verify.OtherEra)
	}
	return nil
}

// sendHandOverToLaggingPeer sends the handover to a peer that is still in the previous epoch (Rule R12), at most once
// per view timeout.
func (m *Machine) sendHandOverToLaggingPeer(from Peer, msg types.Message) {
	to, known := senderOf(msg)
	known = known && !m.cameThroughHub(from, msg.Epoch(), to)
	if last, told := m.epochChange.answeredMs[to]; !known || m.rec.HandOver == nil || told && m.nowMs >= last &&
		m.nowMs < last+m.cfg.TauMs {
		m.reject(from, verify.OtherEra)
		return
	}
	m.epochChange.answeredMs[to] = m.nowMs
	m.out.add(Send{[]types.OperatorIndex{to}, m.rec.HandOver})
}

// noteLaterEpoch records that a peer is in epoch e, and starts to catch up.
func (m *Machine) noteLaterEpoch(from Peer, e types.Epoch) {
	m.epochChange.highestEpoch = max(m.epochChange.highestEpoch, e)
	m.fetchHandOver(from)
}

// fetchHandOver requests the proof that the current epoch has ended if a later epoch has been seen, at most once per
// view timeout.
func (m *Machine) fetchHandOver(from Peer) {
	p := &m.epochChange
	if !m.epochOpen || p.highestEpoch <= m.rec.Epoch || p.asked && m.nowMs >= p.askedMs &&
		m.nowMs < p.askedMs+m.cfg.TauMs {
		return
	}
	p.asked, p.askedMs = true, m.nowMs
	m.out.add(FetchHandOver{Into: m.rec.Epoch + 1, From: from})
}

// carriedHandOver returns the end-of-epoch proof (handover) that a message includes for lagging peers, or nil.
func carriedHandOver(msg types.Message) *types.HandOverMsg {
	var h *types.HandOver
	switch m := msg.(type) {
	case *types.ProposalMsg:
		h = m.HandOver
	case *types.TimeoutMsg:
		h = m.HandOver
	case *types.HandOverMsg:
		return m
	}
	if h == nil {
		return nil
	}
	return &types.HandOverMsg{Into: msg.Epoch(), HandOver: *h}
}

// openingHandOver returns the proof that started this epoch (its handover), to include in outgoing messages. It returns
// nil once the epoch has a certificate of its own (Rule R12).
func (m *Machine) openingHandOver() *types.HandOver {
	if h := m.rec.HandOver; h != nil && m.rec.HighQC.Slot.IsHandOver() {
		return &h.HandOver
	}
	return nil
}

// isForeignHandOver reports whether q is an epoch's opening certificate that names a different block than the one that
// opened this epoch.
func (m *Machine) isForeignHandOver(q *types.QC) bool {
	return q.Slot.IsHandOver() && q.Block != m.epochChange.openingBlock
}
