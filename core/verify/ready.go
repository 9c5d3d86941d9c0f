package verify

import "github.com/espresso-avs/espresso/core/types"

// ready checks that a header which proposes a protocol upgrade has the signatures of 90% of the stake. This release may
// not know that protocol. The node then keeps voting until it activates, and reports that it must be upgraded.
func (c *check) ready(b *types.Block) error {
	p := b.Header.Protocol()
	switch {
	case b.Header.HubsFrom() != 0 && (p < types.ProtocolHubs || !b.Padded()):
		return rejectf(HeaderFields, "hubs can only be selected while protocol %d is active", types.ProtocolHubs)
	case p == 0 && b.Ready == nil:
		return nil
	case p == 0 || b.Ready == nil:
		return rejectf(HeaderFields, "a proposed protocol and its certificate must be present together")
	case b.Closing() || b.Height > c.v.cfg.Params.Root(b.Slot.Epoch):
		return rejectf(HeaderFields, "protocol %d proposed at height %d, after the epoch's root", p, b.Height)
	}
	com, err := c.committee(b.Slot.Epoch)
	if err != nil {
		return err
	}
	return c.aggregate(com, ReadyWeight(com), b.Words.Ready(), b.Ready.Signers, b.Ready.Sig)
}

// ReadyWeight returns the stake that must support a protocol upgrade.
func ReadyWeight(com Committee) types.Weight {
	var total types.Weight
	for _, w := range com.Weights() {
		total += w
	}
	return types.ReadyWeight(total)
}

// Ready verifies an aggregate of upgrade readiness signatures, regardless of how much stake signed.
func (v *Verifier) Ready(s types.Ready, cert types.ReadyCert) error {
	return v.run(func(c *check) error {
		com, err := c.committee(s.Epoch)
		if err != nil {
			return err
		}
		return c.aggregate(com, 1, s, cert.Signers, cert.Sig)
	})
}
