package marketplace

import (
	"context"
	"math/big"
	"slices"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/types"
)

// MaxLots is the maximum number of sellers in a group.
const MaxLots = 8

// Group holds the terms of a group of sellers. Sellers is in ascending order, and is empty if the group does not exist.
// Bit i of a bundle stands for Sellers[i].
type Group = bindings.MarketplaceGroup

// Offer is a seller's offer for a period. Group is 0 if the lot is not for sale.
type Offer = bindings.MarketplaceOffer

// Right returns the number by which announcements refer to a bundle of a group.
func Right(group uint32, bundle uint8) uint64 { return uint64(group)<<8 | uint64(bundle) }

// BundleOf returns the bundle that consists of the given sellers. It returns false if one of them is not in the group.
func BundleOf(g *Group, sellers ...common.Address) (bundle uint8, ok bool) {
	for _, seller := range sellers {
		i := slices.Index(g.Sellers, seller)
		if i < 0 {
			return 0, false
		}
		bundle |= 1 << i
	}
	return bundle, true
}

// SellersOf returns the sellers whose lots are in a bundle.
func SellersOf(g *Group, bundle uint8) (sellers []common.Address) {
	for i, seller := range g.Sellers {
		if bundle>>i&1 == 1 {
			sellers = append(sellers, seller)
		}
	}
	return sellers
}

// Holding names the holder of a lot in one round. It is zero if the lot is unsold or the sale is not settled yet.
type Holding struct {
	Holder    common.Address
	Right     uint64
	SettledAt uint64 // The L1 block of the settlement.
}

// Holding returns the holder of a seller's lot in a round. A result with a holder never changes.
func (c *Contract) Holding(ctx context.Context, at *big.Int, seller common.Address, round uint64) (Holding, error) {
	h, err := c.caller.Holding(callOpts(ctx, at), seller, round)
	return Holding(h), failed("the holder of a round", err)
}

// GroupCount returns the number of groups, which are numbered from 1. Anyone can create a group.
func (c *Contract) GroupCount(ctx context.Context, at *big.Int) (uint32, error) {
	n, err := c.caller.GroupCount(callOpts(ctx, at))
	return n, failed("the number of groups", err)
}

// Group returns the terms of a group.
func (c *Contract) Group(ctx context.Context, at *big.Int, id uint32) (Group, error) {
	g, err := c.caller.GroupOf(callOpts(ctx, at), id)
	return g, failed("a group", err)
}

// GroupID returns the number of the group with exactly these terms, or 0 if there is none.
func (c *Contract) GroupID(ctx context.Context, at *big.Int, g Group) (uint32, error) {
	call, err := c.Form(g)
	if err != nil {
		return 0, err
	}
	const selectorSize = 4 // The contract hashes the encoded argument of form.
	id, err := c.caller.GroupIds(callOpts(ctx, at), types.Keccak(call.Data[selectorSize:]))
	return id, failed("the number of a group", err)
}

// Offer returns the seller's offer that applies to a period.
func (c *Contract) Offer(ctx context.Context, at *big.Int, seller common.Address, period uint32) (Offer, error) {
	o, err := c.caller.OfferOf(callOpts(ctx, at), seller, period)
	return o, failed("a seller's offer", err)
}

// OpenPeriod returns the period for which the contract accepts bids.
func (c *Contract) OpenPeriod(ctx context.Context, at *big.Int) (uint32, error) {
	period, err := c.caller.OpenPeriod(callOpts(ctx, at))
	return period, failed("the open period", err)
}

// Sale is the state of the sale of one period in one group.
type Sale struct {
	SettledAt uint64  // The L1 block of the settlement, or 0.
	Bundles   []uint8 // The bundles that have a bid, in ascending order.
	Winners   []uint8 // The bundles that were sold.
}

// Sale returns the state of a sale.
func (c *Contract) Sale(ctx context.Context, at *big.Int, group, period uint32) (Sale, error) {
	raw, err := c.caller.Sales(callOpts(ctx, at), group, period)
	if err != nil {
		return Sale{}, failed("a sale", err)
	}
	s := Sale{SettledAt: raw.SettledAt}
	for bundle := range 1 << MaxLots {
		if raw.Bundles.Bit(bundle) == 1 {
			s.Bundles = append(s.Bundles, uint8(bundle))
		}
	}
	for lot := range MaxLots {
		if bundle := uint8(raw.Winners >> (8 * lot)); bundle != 0 && !slices.Contains(s.Winners, bundle) {
			s.Winners = append(s.Winners, bundle)
		}
	}
	return s, nil
}

// Bids summarizes the bids for one bundle.
type Bids struct {
	Total   *big.Int       // The highest bid in an auction, or the sum of all bids in a lottery, in wei.
	Tickets uint64         // The number of stored bids, including those that were paid back. At most 1 in an auction.
	Buyer   common.Address // The buyer of ticket 0, which in an auction is the highest bidder. Zero after a refund.
}

// MinimumRaise returns the lowest bid that an auction accepts next. The reserve prices apply only at the settlement.
func (b *Bids) MinimumRaise() *big.Int {
	raise := new(big.Int).Div(b.Total, big.NewInt(20))
	return raise.Add(raise, b.Total).Add(raise, common.Big1)
}

// Bids returns the bids for a bundle.
func (c *Contract) Bids(ctx context.Context, at *big.Int, group, period uint32, bundle uint8) (Bids, error) {
	raw, err := c.caller.BidsOf(callOpts(ctx, at), group, period, bundle)
	if err != nil {
		return Bids{}, failed("the bids for a bundle", err)
	}
	buyer, _, err := c.Ticket(ctx, at, Ticket{Group: group, Period: period, Bundle: bundle})
	return Bids{Total: raw.Total, Tickets: raw.Tickets.Uint64(), Buyer: buyer}, err
}

// Ticket identifies a stored bid.
type Ticket struct {
	Group  uint32
	Period uint32
	Bundle uint8
	Index  uint64 // Always 0 in an auction.
}

// Ticket returns the buyer and the amount of a bid. The buyer is zero if the bid was refunded or does not exist.
func (c *Contract) Ticket(ctx context.Context, at *big.Int, t Ticket) (common.Address, *big.Int, error) {
	raw, err := c.caller.TicketOf(callOpts(ctx, at), t.Group, t.Period, t.Bundle, new(big.Int).SetUint64(t.Index))
	return raw.Buyer, raw.Amount, failed("a bid", err)
}

// Taking is the purchase of a round by an Ethereum proposer. Preconfer is zero if the round was not taken.
type Taking struct {
	Preconfer common.Address
	Price     *big.Int // Zero after the holder was fined.
	URL       string   // The holder must announce Preconfer with exactly this URL.
}

// Taking returns the purchase of a round by an Ethereum proposer.
func (c *Contract) Taking(ctx context.Context, at *big.Int, right, round uint64) (Taking, error) {
	t, err := c.caller.Takings(callOpts(ctx, at), right, round)
	return Taking{Preconfer: t.Preconfer, Price: t.Price, URL: t.Url}, failed("a proposer's purchase", err)
}

// Price returns the holder of a right in a round, and the price at which the Ethereum proposer can take the round. The
// contract reverts with NotForSale if the right was not sold, or if the group does not sell to proposers.
func (c *Contract) Price(ctx context.Context, at *big.Int, right, round uint64) (common.Address, *big.Int, error) {
	p, err := c.caller.PriceOf(callOpts(ctx, at), right, round)
	return p.Holder, p.Price, failed("the price of a round", err)
}
