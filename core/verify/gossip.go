package verify

import "github.com/espresso-avs/espresso/core/types"

// sum checks an aggregate that travels over gossip. One signer is enough.
func (c *check) sum(m *types.SumMsg) error {
	s := m.Slot()
	if _, complaint := m.Body.(types.Complaint); complaint != s.Era.Steady() {
		return rejectf(BadSlot, "era %d has no statements of type %T", s.Era, m.Body)
	}
	if v, ok := m.Body.(types.Vote); ok {
		if err := c.vote(v); err != nil {
			return err
		}
	}
	com, err := c.committee(s.Epoch)
	if err != nil {
		return err
	}
	return c.aggregate(com, 1, m.Body, m.Signers, m.Sig)
}

// overdue checks an operator's request to order a payload of the given size.
func (c *check) overdue(s types.Signed[types.Overdue], size uint64) error {
	if limit := c.v.cfg.Params.MaxOverdue(); size == 0 || size > limit {
		return rejectf(HeaderFields, "an overdue batch of %d bytes, want 1 to %d", size, limit)
	}
	return c.signed(s.Body, s.Body.Epoch, s.Signer, s.Sig)
}

// overdueBlock checks the request that a block of an epoch with hubs carries in place of a DA certificate.
func (c *check) overdueBlock(b *types.Block) error {
	s, ok := b.Overdue()
	if !ok || s.Body.Epoch != b.Slot.Epoch || b.DA.Hash() != b.Header.DACert {
		return rejectf(BadDA, "the DA certificate of a block with hubs is not a request for an overdue batch")
	}
	return c.overdue(s, b.Header.PayloadSize)
}
