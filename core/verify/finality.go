package verify

import "github.com/espresso-avs/espresso/core/types"

// Finality checks that a checkpoint proves its parent block final (Rule R6). It needs only the committee of the block's
// epoch. Errors are of type *Error.
//
// One certificate is enough, although the commit rule needs two. The certified child must be from the view directly
// after the parent's, and must name the parent's slot as its justify. The honest operators in the child's quorum only
// voted after they had verified the parent's certificate, so that certificate exists. This does not work in a fallback
// era, where every lane has such certificates and only the elected one counts. A closing block may prove the last block
// of its epoch, but is never final itself (Rule R12).
func Finality(d types.Domain, c Committee, p *types.Checkpoint) error {
	return FinalityWith(BLS{}, d, c, p)
}

// FinalityWith is like Finality with a different signature scheme. The simulator uses it.
func FinalityWith(crypto Crypto, d types.Domain, c Committee, p *types.Checkpoint) error {
	if err := consecutive(p); err != nil {
		return err
	}
	if c.Epoch() != p.Parent.Slot.Epoch {
		return rejectf(UnknownEpoch, "the committee is for epoch %d, but the block is from epoch %d", c.Epoch(),
			p.Parent.Slot.Epoch)
	}
	return signedByQuorum(crypto, d, c, &p.Cert)
}

// signedByQuorum checks the weight and the signature of a certificate.
func signedByQuorum(crypto Crypto, d types.Domain, c Committee, q *types.QC) error {
	w, err := c.Weight(q.Signers)
	if err != nil {
		return &Error{UnknownSigner, err}
	}
	if w < c.Quorum() {
		return rejectf(NoQuorum, "the signers have weight %d, but %d is required", w, c.Quorum())
	}
	if err := crypto.Verify(Claim{c, q.Signers, d.Digest(q.Vote()), q.Sig}); err != nil {
		return &Error{BadSignature, err}
	}
	return nil
}

func consecutive(p *types.Checkpoint) error {
	parent, child := &p.Parent, &p.Child
	next := parent.Slot
	next.View++
	switch {
	case !parent.Slot.Era.Steady() || parent.Slot.Lane != 0 || next.View == types.ViewEra:
		return rejectf(BadSlot, "a block in slot %s cannot be proven final by one certificate", parent.Slot)
	case parent.Closing():
		return rejectf(BadSlot, "a closing block is not part of the chain")
	case child.Slot != next:
		return rejectf(BadSlot, "the child's slot %s does not directly follow the parent's slot %s", child.Slot,
			parent.Slot)
	case child.Parent != parent.Hash() || child.Justify != parent.Slot:
		return rejectf(BadJustify, "the child does not carry the parent's certificate")
	case !certifies(&p.Cert, child):
		return rejectf(BadJustify, "the certificate is not for the child")
	}
	return nil
}
