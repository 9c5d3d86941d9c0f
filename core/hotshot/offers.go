package hotshot

import (
	"encoding/binary"
	"slices"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// This file selects the next epoch's dealing in an epoch with hubs (docs/internals/gossip.md#the-coin). A voter cannot
// fetch and verify a large dealing within one view, so a header offers it long before another header names it. Voters
// do not check an offer. It only makes all nodes fetch the same dealing.

const (
	// offerParts is the number of parts of an epoch. Each part except the last one can have one offer.
	offerParts    = 8
	minPartBlocks = 64
	// namingHeights is the most heights of an epoch at which an honest leader names a dealing. That view fails if no
	// quorum has the dealing yet.
	namingHeights   = 64
	minNamingStride = 4
	// offerZeros is the number of zero bytes with which the ID of an offer starts. It is infeasible to find a dealing
	// with such a hash.
	offerZeros = 12
)

// CoinOffer is the latest offer of a dealing in an epoch with hubs.
type CoinOffer struct {
	ID     types.Hash // See OfferID. It is zero if there is no offer.
	Height types.Height
}

// OfferID returns the value of Words.NextDealing that offers a dealing for an epoch, given the dealing's hash.
func OfferID(e types.Epoch, coin types.Hash) types.Hash {
	id := types.Keccak(coin[:], binary.BigEndian.AppendUint64(nil, uint64(e)))
	clear(id[:offerZeros])
	return id
}

// isOffer reports whether a block's nonzero NextDealing is an offer.
func (a *Agenda) isOffer(seed types.Hash) bool {
	return a.Now.Dialable != "" && [offerZeros]byte(seed[:offerZeros]) == [offerZeros]byte{}
}

// IsDealingTime reports whether a height is before the last part of the current epoch. Nodes start no work on dealings
// in that part, so that it does not delay the change of epochs.
func (a *Agenda) IsDealingTime(p *types.Params, h types.Height) bool {
	return h <= p.Last(a.Now.Epoch)-types.Height(p.EpochBlocks/offerParts)
}

// Gatherer returns the hub that may offer a dealing at a height, given the schedule of the previous block and the hubs
// of the era. It returns false if no hub may.
func (a *Agenda) Gatherer(p *types.Params, hubs *committee.Hubs, h types.Height) (types.OperatorIndex, bool) {
	partOf := func(h types.Height) uint64 {
		return uint64(h-p.First(a.Now.Epoch)) / max(p.EpochBlocks/offerParts, minPartBlocks)
	}
	if hubs == nil || !a.wantsCoin() || !a.IsDealingTime(p, h) ||
		!a.Offer.ID.IsZero() && partOf(a.Offer.Height) == partOf(h) {
		return 0, false
	}
	return hubs.Gatherer(partOf(h)), true
}

// mayOffer reports whether a block's proposer may offer a dealing in it.
func (m *Machine) mayOffer(b *types.Block, a *Agenda, com verify.Committee) bool {
	gatherer, ok := a.Gatherer(&m.cfg.Params, committee.HubsOf(com).InEra(b.Slot.Era), b.Height)
	return ok && gatherer == b.Header.Proposer
}

// allowsCoinSeed reports whether a block may name or offer the dealing in its header, if there is one. With hubs, a
// lane may not, because its voters may have no hub from which to fetch the dealing.
func (m *Machine) allowsCoinSeed(b *types.Block, a *Agenda, com verify.Committee) bool {
	switch seed := b.NextDealing(); {
	case seed.IsZero():
		return true
	case !a.wantsCoin() || a.Now.Dialable != "" && !b.Slot.Era.Steady():
		return false
	default:
		return !a.isOffer(seed) || m.rules.mayOffer(m, b, a, com)
	}
}

// ownCoinSeed returns the dealing that this node's block names or offers, or zero.
func (m *Machine) ownCoinSeed(b *types.Block, a *Agenda, parent *blockNode) types.Hash {
	r, hubs := &m.roots, a.Now.Dialable != ""
	isOffered := func(coin types.Hash) bool { return OfferID(a.Next.Epoch, coin) == a.Offer.ID }
	switch {
	case !a.wantsCoin() || hubs && !b.Slot.Era.Steady():
	case len(r.coins) > 0 && (!hubs || m.rules.isNamingSlot(m, b, parent.block)):
		return r.coins[0]
	case len(r.early) > 0 && !slices.ContainsFunc(r.early, isOffered) && m.rules.mayOffer(m, b, a, m.committee):
		return OfferID(a.Next.Epoch, r.early[0])
	}
	return types.Hash{}
}

// isNamingSlot reports whether a hub may name a dealing in its block. It does so in the first attempt at a few heights,
// so that a dealing which no quorum has cannot stall the chain.
func (m *Machine) isNamingSlot(b, parent *types.Block) bool {
	stride, p := max(m.cfg.Params.EpochBlocks/namingHeights, minNamingStride), parent.Slot
	return uint64(b.Height)%stride == 0 && p.Epoch == b.Slot.Epoch && p.Era == b.Slot.Era && p.View+1 == b.Slot.View
}
