package verify

import (
	"github.com/espresso-avs/espresso/core/types"
)

func (c *check) proposal(m *types.ProposalMsg) error {
	if err := c.block(m.Block); err != nil {
		return err
	}
	if err := c.carried(m.Block.Slot.Epoch, &m.Block.Cert, m.HandOver); err != nil {
		return err
	}
	return c.signed(m.Statement(), m.Block.Slot.Epoch, m.Block.Header.Proposer, m.Sig)
}

// block performs the checks that need only the block itself. Package hotshot checks everything that depends on the
// parent, the clock or L1 (docs/internals/protocol.md, section 5).
func (c *check) block(b *types.Block) error {
	if err := c.shape(b.Slot); err != nil {
		return err
	}
	com, err := c.committee(b.Slot.Epoch)
	if err != nil {
		return err
	}
	if err := leader(com, b); err != nil {
		return err
	}
	if b.Cert.Slot != b.Words.Justify || b.Cert.Block != b.Parent || b.Cert.Slot.Epoch != b.Slot.Epoch ||
		!b.Cert.Rank().Less(b.Slot.Rank()) {
		return rejectf(BadJustify, "certificate %s of block %s cannot justify slot %s", b.Cert.Slot,
			b.Cert.Block.Short(), b.Slot)
	}
	if err := c.justify(b); err != nil {
		return err
	}
	if b.Padded() != (com.Protocol() >= types.ProtocolPadded) || b.WithHubs() && !b.Padded() {
		return rejectf(HeaderFields, "flags %d do not match protocol %d", b.Header.Flags, com.Protocol())
	}
	if err := c.header(b); err != nil {
		return err
	}
	if err := c.payload(b); err != nil {
		return err
	}
	if b.TC != nil {
		if err := c.tc(b.TC); err != nil {
			return err
		}
	}
	return c.qc(&b.Cert)
}

func (c *check) payload(b *types.Block) error {
	h := &b.Header
	if h.PayloadSize > c.v.cfg.Params.MaxPayload {
		return rejectf(PayloadSize, "%d bytes, limit %d", h.PayloadSize, c.v.cfg.Params.MaxPayload)
	}
	if _, overdue := b.Overdue(); b.WithHubs() && b.Slot.Lane != 0 && h.PayloadSize > 0 && !overdue {
		return rejectf(HeaderFields, "with hubs, the payload of a lane must be an overdue batch")
	}
	if err := c.da(b); err != nil {
		return err
	}
	return Namespaces(b.Namespaces, h.PayloadSize)
}

// da checks the DA committee's certificate against the hash in the header (docs/internals/tiramisu.md). A block is also
// valid without such a certificate.
func (c *check) da(b *types.Block) error {
	switch {
	case b.DA == nil && b.Header.DACert.IsZero():
		return nil
	case b.DA == nil:
		return rejectf(BadDA, "the header has a DA certificate hash, but the certificate is missing")
	case b.HasHubNote():
		return c.hubNote(b)
	case b.WithHubs():
		return c.overdueBlock(b)
	case c.v.cfg.Mascarpone == nil:
		return rejectf(BadDA, "this verifier has no DA committee")
	}
	draws, ok := c.v.cfg.Mascarpone(b.Slot.Epoch)
	if !ok {
		return rejectf(BadDA, "the DA committee of epoch %d is unknown", b.Slot.Epoch)
	}
	if err := draws.Check(&b.Header, b.Slot.Epoch, b.DA); err != nil {
		return &Error{BadDA, err}
	}
	com, err := c.committee(b.Slot.Epoch)
	if err != nil {
		return err
	}
	statement := types.Availability{Epoch: b.DA.Epoch, Payload: b.DA.Payload}
	c.claim(com, b.DA.Signers, statement, b.DA.Sig)
	return nil
}

// hubNote checks the form of a note about hubs. Package hotshot checks its contents.
func (c *check) hubNote(b *types.Block) error {
	if !b.Padded() || b.HubNote() == (types.HubNote{}) || b.DA.Epoch != b.Slot.Epoch || b.DA.Hash() != b.Header.DACert {
		return rejectf(BadDA, "the DA certificate has no signature, and is not a valid note about hubs")
	}
	return nil
}

// Namespaces checks a namespace table. The ids must be ascending, and the ranges must be non-empty and cover the
// payload without gaps (docs/internals/tiramisu.md). Whether the table matches the payload commitment is checked
// together with the payload's erasure-coded shares.
func Namespaces(table []types.Namespace, size uint64) error {
	if len(table) > types.MaxNamespaces {
		return rejectf(BadNamespaces, "%d rows, limit %d", len(table), types.MaxNamespaces)
	}
	end := uint32(0)
	for i, n := range table {
		if i > 0 && n.ID <= table[i-1].ID {
			return rejectf(BadNamespaces, "namespace %d follows namespace %d", n.ID, table[i-1].ID)
		}
		if n.End <= end {
			return rejectf(BadNamespaces, "namespace %d ends at byte %d, but starts at byte %d", n.ID, n.End, end)
		}
		end = n.End
	}
	if uint64(end) != size {
		return rejectf(BadNamespaces, "the table covers %d of %d bytes", end, size)
	}
	return nil
}
