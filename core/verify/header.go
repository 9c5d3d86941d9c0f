package verify

import (
	"github.com/espresso-avs/espresso/core/beacon"
	"github.com/espresso-avs/espresso/core/market"
	"github.com/espresso-avs/espresso/core/types"
)

// header checks that the fields for a future stake table and for the VDF's input and output appear only at the heights
// where they belong, and that a closing block, which only finalizes an epoch, is empty (docs/internals/protocol.md,
// section 5). Package hotshot checks the values that depend on the parent.
func (c *check) header(b *types.Block) error {
	p, h := &c.v.cfg.Params, &b.Header
	if !h.FlagsKnown() {
		return rejectf(HeaderFields, "unknown flags %d", h.Flags)
	}
	if err := c.ready(b); err != nil {
		return err
	}
	if err := c.alive(b); err != nil {
		return err
	}
	if err := c.fee(b); err != nil {
		return err
	}
	if b.Closing() {
		return c.closing(b)
	}
	if e := p.EpochOf(b.Height); b.Height == 0 || e != b.Slot.Epoch {
		return rejectf(HeaderParent, "height %d is not in epoch %d", b.Height, b.Slot.Epoch)
	}
	if b.WithHubs() && !h.CoinSeed.IsZero() {
		return rejectf(HeaderFields, "a block with hubs must not name an encryption key")
	}
	root := p.Root(b.Slot.Epoch)
	if b.Height != root && !h.NextTable.IsZero() { // omitting the table at its height keeps the previous one
		return rejectf(HeaderFields, "stake table at height %d, but the epoch root is at %d", b.Height, root)
	}
	switch due := b.Height == root+1; {
	case !due && !h.BeaconInput.IsZero():
		return rejectf(HeaderFields, "VDF input at height %d, but the epoch root is at %d", b.Height, root)
	case due && h.BeaconInput != beacon.Input(&b.Cert):
		return rejectf(HeaderBeacon, "the VDF input is not the hash of the root's certificate")
	}
	return c.beacon(b)
}

// fee checks that the builder signed the header's fee for this payload and proposer. The BuilderEscrow contract pays
// that fee out, so an unchecked one would let a leader take a builder's deposit.
func (c *check) fee(b *types.Block) error {
	if b.Header.FeeGwei == 0 && b.Header.FeeAccount == (types.Address{}) && b.Builder == nil {
		return nil
	}
	com, err := c.committee(b.Slot.Epoch)
	if err != nil {
		return err
	}
	domain, proposer := c.v.cfg.Domain, com.Operator(b.Header.Proposer) // the index was checked by block
	c.afterSignatures = append(c.afterSignatures, func() error {
		if err := market.CheckFee(domain, b, proposer); err != nil {
			return &Error{HeaderFee, err}
		}
		return nil
	})
	return nil
}

// closing checks that a closing block, which only serves to finalize an epoch, is empty and has the height of the
// epoch's last block (Rule R12).
func (c *check) closing(b *types.Block) error {
	h := &b.Header
	if last := c.v.cfg.Params.Last(b.Slot.Epoch); b.Height != last {
		return rejectf(HeaderParent, "closing block at height %d, but the epoch ends at %d", b.Height, last)
	}
	for _, field := range []types.Hash{h.DACert, h.NextTable, h.CoinSeed, h.BeaconInput, h.BeaconOutput,
		h.BeaconProof} {
		if !field.IsZero() {
			return rejectf(HeaderFields, "a closing block must be empty")
		}
	}
	if h.PayloadSize != 0 || len(b.Namespaces) != 0 || len(b.Beacon) != 0 || h.FeeGwei != 0 {
		return rejectf(HeaderFields, "a closing block must be empty")
	}
	return nil
}

// beaconTag takes the place of a signature's digest in the cache key of a VDF proof.
var beaconTag = types.Keccak([]byte("beacon"))

// beacon checks the VDF output and proof against their hashes in the header. The proof itself is expensive, so it is
// verified only after the signatures.
func (c *check) beacon(b *types.Block) error {
	h := &b.Header
	hasOutput := !h.BeaconOutput.IsZero()
	hasProof := !h.BeaconProof.IsZero() && (hasOutput || !b.WithHubs()) // See Words.NextDealing.
	if hasOutput != hasProof || hasOutput != (len(b.Beacon) > 0) {
		return rejectf(HeaderBeacon, "the VDF output, proof and data must be present together")
	}
	if len(b.Beacon) == 0 {
		return nil
	}
	out, err := beacon.DecodeOutput(b.Beacon)
	if err != nil {
		return &Error{HeaderBeacon, err}
	}
	if out.Result.OutputHash() != h.BeaconOutput || out.Result.ProofHash() != h.BeaconProof {
		return rejectf(HeaderBeacon, "the VDF data does not match the hashes in the header")
	}
	if c.isVerified(beaconTag[:], b.Beacon) {
		return nil
	}
	c.afterSignatures = append(c.afterSignatures, func() error {
		if err := beacon.Verify(out.Input, beacon.Squarings(c.v.cfg.Params.BeaconSteps), out.Result); err != nil {
			return &Error{HeaderBeacon, err}
		}
		return nil
	})
	return nil
}
