package verify

import (
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
)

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

// tosses checks the tosses of one group.
func (c *check) tosses(m *types.TossesMsg) error {
	com, err := c.committee(m.Body.Epoch)
	if err != nil {
		return err
	}
	hubs, dealt := committee.HubsOf(com), com.Dealt()
	if hubs == nil || m.Body.Era.Steady() {
		return rejectf(BadCoin, "era %d of epoch %d has no tosses over gossip", m.Body.Era, m.Body.Epoch)
	}
	if _, ok := hubs.GroupOfAll(m.Signers); !ok {
		return rejectf(OtherSubtree, "the tosses are not from one group")
	}
	if dealt == nil {
		return rejectf(UnknownEpoch, "this node has no dealing for epoch %d", m.Body.Epoch)
	}
	c.afterSignatures = append(c.afterSignatures, func() error {
		if err := c.v.tosses.checkGroup(dealt, types.Digest(c.v.separator, m.Body), m); err != nil {
			return &Error{BadSignature, err}
		}
		return nil
	})
	return nil
}

// election checks the coin of an epoch with hubs, which is a quorum's signature on the lane.
func (c *check) election(com Committee, k *types.CoinCert) error {
	if len(k.Sigs) != 1 || k.Lane == 0 || uint64(k.Lane) > uint64(com.N()) {
		return rejectf(BadCoin, "lane %d with %d signatures, in a committee of %d", k.Lane, len(k.Sigs), com.N())
	}
	elected := types.Election{Epoch: k.Epoch, Era: k.Era, Lane: k.Lane}
	return c.aggregate(com, com.Quorum(), elected, k.Signers, k.Sigs[0])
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
