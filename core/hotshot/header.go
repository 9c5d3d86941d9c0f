package hotshot

import (
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// maxAheadMs is how far a block's timestamp may be ahead of a voter's clock (docs/internals/protocol.md, section 5).
const maxAheadMs = 12_000

// checkHeader validates a block against its parent, and returns "" if it is valid. These checks depend on neither the
// clock nor L1, so all honest nodes agree on the result. A block that fails can never be certified, and is dropped.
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
	if r := m.checkEpochFields(b, parent, com); r != "" {
		return r
	}
	return m.checkHubFields(b, parent, com)
}

// checkLeader checks that the proposer is the slot's leader, given this parent. If the block reinstates a suspended
// operator, it also checks that the operator is allowed to return.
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

// isSuccessor reports whether b may follow parent (Rule R12). Within an epoch, b must have the next height. The last
// block L of an epoch can have two kinds of child: a closing block at the same height, or the first block of the next
// epoch, which is justified by the handover.
//
//	... - L-1 - L ------------- first block of e+1, justified by (e+1, 0, 0)
//	             \- c1 - c2      closing blocks, justified by the certificates of L and c1
func (m *Machine) isSuccessor(b *types.Block, parent *blockNode) bool {
	p, e := parent.block, parent.agenda.Now.Epoch
	switch {
	case p.Height > 0 && p.Height == m.cfg.Params.Last(e) && b.Slot.Epoch == e:
		return b.Closing() && b.Height == p.Height && b.Words.Justify == p.Slot
	case p.Height > 0 && p.Height == m.cfg.Params.Last(e):
		return !p.Closing() && !b.Closing() && b.Slot.Epoch == e+1 && b.Height == p.Height+1 &&
			b.Words.Justify == types.HandOverSlot(e+1)
	}
	// This also covers block 1, because the certificate that opens epoch 0 has the genesis block's slot.
	return !b.Closing() && b.Slot.Epoch == e && b.Height == p.Height+1 && b.Words.Justify == p.Slot
}

// matchesLocalView reports whether a block agrees with this node's clock, view of L1, stake table and coins. If it does
// not, the node delays its vote instead of rejecting the block, because the node itself may be behind.
func (m *Machine) matchesLocalView(n *blockNode) bool {
	h := &n.block.Header
	late := m.isTableExpired(h.L1)
	if !n.block.Slot.Era.Steady() {
		// A block of a fallback era is proposed only once, so L1 progress after the proposal must not invalidate it.
		late = h.L1.Number > m.committee.Expires()
	}
	if h.TimestampMs > m.nowMs+maxAheadMs || h.PayloadSize > 0 && late || !m.rootTableMatches(n) ||
		!m.rules.holdsNamedCoin(m, n) || m.namesStaleL1(n.block) {
		return false
	}
	return m.namesFinalL1(n)
}

// namesFinalL1 reports whether a block names its parent's L1 block, or one that this node has seen finalized.
func (m *Machine) namesFinalL1(n *blockNode) bool {
	named := n.block.Header.L1
	return n.parent != nil && named == n.parent.block.Header.L1 || m.l1.has(named)
}
