package hotshot

import (
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// maxAheadMs is how far ahead of a voter's clock a block's time may be (docs/protocol.md, section 5).
const maxAheadMs = 12_000

// checkHeader is what section 5 says about a block and its parent, without clock or L1; "" when it is valid. A block
// that fails can never be certified, so it is not followed.
func (m *Machine) checkHeader(b *types.Block, parent *blockNode, com verify.Committee) verify.Reason {
	h, p := &b.Header, parent.block
	switch {
	case !m.isSuccessor(b, parent):
		return verify.HeaderParent
	case h.TimestampMs < p.Header.TimestampMs:
		return verify.HeaderTime
	case h.TreeRoot != parent.tree.Root():
		return verify.HeaderTree
	case h.L1.Number < p.Header.L1.Number || h.L1.Number == p.Header.L1.Number && h.L1.Hash != p.Header.L1.Hash:
		return verify.HeaderL1
	case (h.PayloadSize == 0) != (h.Payload == m.cfg.Genesis.Header.Payload):
		return verify.HeaderFields
	}
	if r := m.checkLeader(b, parent, com); r != "" {
		return r
	}
	return m.checkEpochFields(b, parent)
}

// checkLeader: on top of this parent, the proposer leads the slot, and who is reinstated may return.
func (m *Machine) checkLeader(b *types.Block, parent *blockNode, com verify.Committee) verify.Reason {
	l := parent.leaders().At(com, parent.block.Slot, b.Slot)
	if l.Of(com, b.Slot) != b.Header.Proposer {
		return verify.WrongLeader
	}
	if v := b.Alive; v != nil && !m.rules.reinstate(l, com.Operator(v.Signer), v.Body.Slot.Rank()) {
		return verify.HeaderFields
	}
	return ""
}

// isSuccessor is the shape of the chain (Rule R12): at the end of an epoch only its closing blocks follow, at the same
// height, and the first block of the next epoch, whose justify is the hand-over; everywhere else the epoch's next
// block.
//
//	... - L-1 - L ------------- first block of e+1, justify (e+1, 0, 0)
//	             \- c1 - c2      justify L's own certificate, then c1's
func (m *Machine) isSuccessor(b *types.Block, parent *blockNode) bool {
	p, e := parent.block, parent.agenda.Now.Epoch
	switch {
	case p.Height > 0 && p.Height == m.cfg.Params.Last(e) && b.Slot.Epoch == e:
		return b.Closing() && b.Height == p.Height && b.Words.Justify == p.Slot
	case p.Height > 0 && p.Height == m.cfg.Params.Last(e):
		return !p.Closing() && !b.Closing() && b.Slot.Epoch == e+1 && b.Height == p.Height+1 &&
			b.Words.Justify == types.HandOverSlot(e+1)
	}
	// The hand-over into epoch 0 has genesis' own slot.
	return !b.Closing() && b.Slot.Epoch == e && b.Height == p.Height+1 && b.Words.Justify == p.Slot
}

// isVisible: what is not visible yet holds the vote until the view ends (section 5).
func (m *Machine) isVisible(n *blockNode) bool {
	h := &n.block.Header
	late := m.isTableExpired(h.L1)
	if !n.block.Slot.Era.Steady() {
		// A lane's block is proposed once: what passes outside must not take every vote from it for ever.
		late = h.L1.Number > m.committee.Expires()
	}
	if h.TimestampMs > m.nowMs+maxAheadMs || h.PayloadSize > 0 && late || !m.rootTableMatches(n) ||
		!m.holdsNamedCoin(n) || m.holdsL1Back(n.block) {
		return false
	}
	return m.namesFinalL1(n)
}

// namesFinalL1 reports whether a block names its parent's L1 block, or one that this node has seen finalized.
func (m *Machine) namesFinalL1(n *blockNode) bool {
	named := n.block.Header.L1
	return n.parent != nil && named == n.parent.block.Header.L1 || m.l1.has(named)
}
