package marketview

import (
	"context"
	"math/big"
	"slices"

	"github.com/espresso-avs/espresso/avs/marketplace"
)

// groupReader reads one group from a contract that is pinned to a block.
type groupReader struct {
	contract *marketplace.Contract
	id       uint32
	terms    marketplace.Group
}

// readGroup returns the state of a group at the Unix time now.
func readGroup(ctx context.Context, c *marketplace.Contract, id uint32, now uint64) (*MarketGroup, error) {
	terms, err := c.Group(ctx, nil, id)
	if err != nil {
		return nil, err
	}
	r := &groupReader{c, id, terms}
	g := &MarketGroup{ID: id, Lottery: terms.Lottery, Bond: terms.Bond.String(), PremiumPercent: terms.Premium,
		OpenPeriod: c.OpenAt(now), BiddingEnds: c.BiddingEnds(c.OpenAt(now)), Bids: []MarketBid{}}
	if err := r.readOpenPeriod(ctx, g); err != nil {
		return nil, err
	}
	var shown MarketRound
	for round := c.RoundAt(now); len(g.Rounds) < shownRounds; round++ {
		if len(g.Rounds) == 0 || c.PeriodOf(round) != c.PeriodOf(round-1) {
			shown, err = r.readRound(ctx, round)
		} else if terms.Lottery { // The winner of an auction holds every round of the period.
			shown.Rights, err = r.withHolders(ctx, shown.Rights, round)
		}
		if err != nil {
			return nil, err
		}
		shown.Round = round
		g.Rounds = append(g.Rounds, shown)
	}
	return g, nil
}

// readOpenPeriod adds the reserve prices and the bids for the period that is on sale.
func (r *groupReader) readOpenPeriod(ctx context.Context, g *MarketGroup) error {
	for _, seller := range r.terms.Sellers {
		offer, err := r.contract.Offer(ctx, nil, seller, g.OpenPeriod)
		if err != nil {
			return err
		}
		lot := MarketLot{Seller: seller}
		if offer.Group == r.id {
			lot.Reserve = new(offer.Reserve.String())
		}
		g.Sellers = append(g.Sellers, lot)
	}
	sale, err := r.contract.Sale(ctx, nil, r.id, g.OpenPeriod)
	if err != nil {
		return err
	}
	g.Bundles = len(sale.Bundles)
	for _, bundle := range sale.Bundles[:min(g.Bundles, maxBids)] {
		bids, err := r.contract.Bids(ctx, nil, r.id, g.OpenPeriod, bundle)
		if err != nil {
			return err
		}
		g.Bids = append(g.Bids, MarketBid{Sellers: marketplace.SellersOf(&r.terms, bundle), Total: bids.Total.String(),
			Tickets: bids.Tickets, Buyer: bids.Buyer})
	}
	return nil
}

// readRound returns the rights that were sold for a round, with their prices and holders.
func (r *groupReader) readRound(ctx context.Context, round uint64) (MarketRound, error) {
	period := r.contract.PeriodOf(round)
	sale, err := r.contract.Sale(ctx, nil, r.id, period)
	if err != nil {
		return MarketRound{}, err
	}
	rights := []MarketRight{}
	for _, bundle := range sale.Winners {
		bids, err := r.contract.Bids(ctx, nil, r.id, period, bundle)
		if err != nil {
			return MarketRound{}, err
		}
		price := new(big.Int).Div(bids.Total, big.NewInt(int64(r.contract.Period)))
		rights = append(rights, MarketRight{Sellers: marketplace.SellersOf(&r.terms, bundle), Price: price.String()})
	}
	rights, err = r.withHolders(ctx, rights, round)
	return MarketRound{Round: round, Rights: rights, Unsettled: sale.SettledAt == 0 && len(sale.Bundles) > 0}, err
}

// withHolders returns a copy of a period's rights with the holders of one round.
func (r *groupReader) withHolders(ctx context.Context, rights []MarketRight, round uint64) ([]MarketRight, error) {
	rights = slices.Clone(rights)
	for i := range rights {
		h, err := r.contract.Holding(ctx, nil, rights[i].Sellers[0], round)
		if err != nil {
			return nil, err
		}
		rights[i].Holder = h.Holder
	}
	return rights, nil
}
