package verify

import "github.com/espresso-avs/espresso/core/types"

// Opening checks that the committee has certified a first block of its epoch, which proves that the checkpoint's parent
// is final and ends the previous epoch (Rule R15). Errors are of type *Error.
func Opening(crypto Crypto, d types.Domain, c Committee, p *types.Checkpoint) error {
	parent, child, epoch := &p.Parent, &p.Child, p.Child.Slot.Epoch
	switch {
	case epoch == 0 || epoch-1 != parent.Slot.Epoch || child.Height != parent.Height+1:
		return rejectf(BadSlot, "the block in slot %s does not open the epoch after slot %s", child.Slot, parent.Slot)
	case parent.Closing():
		return rejectf(BadSlot, "a closing block is not part of the chain")
	case child.Parent != parent.Hash() || child.Justify != types.HandOverSlot(epoch):
		return rejectf(BadJustify, "the child does not carry the parent's handover")
	case !certifies(&p.Cert, child):
		return rejectf(BadJustify, "the certificate is not for the child")
	case c.Epoch() != epoch:
		return rejectf(UnknownEpoch, "the committee is for epoch %d, but the child is from epoch %d", c.Epoch(), epoch)
	}
	return signedByQuorum(crypto, d, c, &p.Cert)
}
