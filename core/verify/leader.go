package verify

import "github.com/espresso-avs/espresso/core/types"

// leader checks that a block's proposer leads its slot. If the epoch suspends leaders, the leader of a steady view
// depends on the parent block. This function then only checks membership, and package hotshot does the rest.
func leader(com Committee, b *types.Block) error {
	by := b.Header.Proposer
	if com.Protocol() >= types.ProtocolSuspension && b.Slot.Lane == 0 {
		if int(by) >= com.N() {
			return rejectf(WrongLeader, "proposer %d in a committee of %d", by, com.N())
		}
		return nil
	}
	if want := com.Leader(b.Slot); by != want {
		return rejectf(WrongLeader, "the proposer is %d, but the leader of %s is %d", by, b.Slot, want)
	}
	return nil
}

// alive checks that a block which ends an operator's suspension as a leader includes an earlier vote by that operator
// from this epoch. The last block of an epoch may not reinstate an operator, because indexes change with the epoch.
// Package hotshot checks that the operator is suspended and that the vote is recent enough.
func (c *check) alive(b *types.Block) error {
	i, named := b.Header.Reinstated()
	if !named && b.Alive == nil {
		return nil
	}
	com, err := c.committee(b.Slot.Epoch)
	if err != nil {
		return err
	}
	v, last := b.Alive, b.Height == c.v.cfg.Params.Last(b.Slot.Epoch)
	if com.Protocol() < types.ProtocolSuspension || last || !named || v == nil || v.Signer != i ||
		v.Body.Slot.Epoch != b.Slot.Epoch || !v.Body.Slot.Rank().Less(b.Slot.Rank()) {
		return rejectf(HeaderFields, "operator %d is reinstated without a valid vote from this epoch", i)
	}
	return c.signed(v.Body, b.Slot.Epoch, i, v.Sig)
}
