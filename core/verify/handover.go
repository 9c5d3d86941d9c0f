package verify

import "github.com/espresso-avs/espresso/core/types"

// opening checks the certificate that starts an epoch, which has no signatures (Rule R12). In epoch 0, it must name the
// genesis block. In later epochs, only its form is checked here. Package hotshot compares its block with the verified
// proof of the previous epoch's end, and rejects any other.
func (c *check) opening(q *types.QC) error {
	if q.Justify != (types.Rank{}) || len(q.Signers) != 0 || q.Sig != (types.Signature{}) || q.Slot.Epoch == 0 &&
		q.Block != c.v.cfg.Genesis {
		return rejectf(BadHandOver, "invalid opening certificate for block %s", q.Block.Short())
	}
	return nil
}

// handOver checks the proof that an epoch has ended (Rule R12). The proof has the epoch's last block, a chain of empty
// (closing) blocks on top of it, and the old committee's certificates for the last two blocks of that chain. These must
// be from consecutive views of one era and lane. By the commit rule, the last block is then final, so two valid
// handovers cannot name different blocks.
func (c *check) handOver(into types.Epoch, h *types.HandOver) error {
	if into == 0 || h.Last.Slot.Epoch+1 != into || h.Last.Closing() || h.Last.Height != c.v.cfg.Params.Last(into-1) {
		return rejectf(BadHandOver, "the block in slot %s at height %d is not the last of epoch %d", h.Last.Slot,
			h.Last.Height, into-1)
	}
	if len(h.Closing) == 0 {
		return rejectf(BadHandOver, "no closing block")
	}
	first, second := &h.Last, &h.Last
	for i := range h.Closing {
		first, second = second, &h.Closing[i]
		if !closes(second, first) {
			return rejectf(BadHandOver, "closing block %d does not extend the previous block", i)
		}
	}
	next := first.Slot
	next.View++
	if second.Slot != next || next.View == types.ViewEra {
		return rejectf(BadHandOver, "the certificates for %s and %s are not from consecutive views", first.Slot,
			second.Slot)
	}
	if !certifies(&h.First, first) || !certifies(&h.Second, second) {
		return rejectf(BadHandOver, "the certificates are not for the last two blocks")
	}
	// Both certificates are from the same chain, so checking the second one's coin covers both.
	if err := c.endorsed(&h.Second, h.Coin); err != nil {
		return err
	}
	if err := c.qc(&h.First); err != nil {
		return err
	}
	return c.qc(&h.Second)
}

// closes reports whether b is a closing block (an empty block after an epoch's last) that extends p.
func closes(b, p *types.Words) bool {
	return b.Closing() && b.Height == p.Height && b.Slot.Epoch == p.Slot.Epoch && b.Parent == p.Hash() &&
		b.Justify == p.Slot &&
		p.Slot.Rank().Less(b.Slot.Rank())
}

func certifies(q *types.QC, b *types.Words) bool {
	return q.Slot == b.Slot && q.Block == b.Hash() && q.Justify == b.Justify.Rank()
}

// carried checks the proof of the previous epoch's end (handover) that a message may include, and that it matches the
// certificate with which the message opens the new epoch.
func (c *check) carried(epoch types.Epoch, cert *types.QC, h *types.HandOver) error {
	if h == nil {
		return nil
	}
	if cert.Slot.IsHandOver() && cert.Block != h.Last.Hash() {
		return rejectf(BadHandOver, "the opening certificate names block %s, but the handover proves a different one",
			cert.Block.Short())
	}
	return c.handOver(epoch, h)
}
