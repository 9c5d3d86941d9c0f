package market

import (
	"errors"
	"fmt"

	"github.com/espresso-avs/espresso/core/types"
)

// ErrFee means that the builder fee in a header does not have a valid signed offer.
var ErrFee = errors.New("the fee was not offered")

// OfferOf returns the fee offer that the builder must have signed for a block.
func OfferOf(w *types.Words, proposer types.Address) types.Offer {
	return types.Offer{Slot: w.Slot, Parent: w.Parent, Payload: w.Header.Payload, FeeGwei: w.Header.FeeGwei,
		Proposer: proposer}
}

// CheckFee validates a block's builder fee. If the fee is zero, the block must have no fee account and no signature.
// Otherwise, the fee account must have signed exactly this offer. Errors wrap ErrFee.
func CheckFee(d types.Domain, b *types.Block, proposer types.Address) error {
	h := &b.Header
	if h.FeeGwei == 0 {
		if h.FeeAccount != (types.Address{}) || b.Builder != nil {
			return fmt.Errorf("%w: the block has a fee account or signature, but no fee", ErrFee)
		}
		return nil
	}
	if b.Builder == nil {
		return fmt.Errorf("%w: no signature", ErrFee)
	}
	signer, err := Recover(OfferOf(&b.Words, proposer).Digest(d), *b.Builder)
	if err != nil {
		return fmt.Errorf("%w: %w", ErrFee, err)
	}
	if signer != h.FeeAccount {
		return fmt.Errorf("%w: the offer is signed by %s, but the fee account is %s", ErrFee, signer, h.FeeAccount)
	}
	return nil
}
