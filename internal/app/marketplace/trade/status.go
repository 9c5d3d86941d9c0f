package trade

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/marketplace"
	"github.com/espresso-avs/espresso/internal/app/txplan"
)

// Status is the JSON output of `marketplace status`. Times are Unix times.
type Status struct {
	Marketplace  common.Address `json:"marketplace"`
	Namespace    uint64         `json:"namespace"`
	RoundSeconds uint8          `json:"round_seconds"`
	PeriodRounds uint32         `json:"period_rounds"`
	Round        uint64         `json:"round"`
	Period       uint32         `json:"period"`
	OpenPeriod   uint32         `json:"open_period"`
	BiddingEnds  uint64         `json:"bidding_ends"`
	Groups       uint32         `json:"groups"`
	Burned       string         `json:"burned_eth"`

	Account *accountStatus `json:"account,omitempty"`
	Group   *groupStatus   `json:"group,omitempty"`
}

type accountStatus struct {
	Address      common.Address `json:"address"`
	Bond         string         `json:"bond_eth"`
	BondLeavesAt uint64         `json:"bond_leaves_at,omitempty"`
	Owed         string         `json:"owed_eth"`        // Excludes losing bids that have not been refunded yet.
	Group        uint32         `json:"group,omitempty"` // The group of the account's latest offer as a seller.
}

type groupStatus struct {
	Number  uint32       `json:"number"`
	Bond    string       `json:"bond_eth"`
	Lottery bool         `json:"lottery"`
	Premium uint16       `json:"premium_percent"`
	Lots    []lotStatus  `json:"lots"`
	Sales   []saleStatus `json:"sales"` // From the current period to the one for which bidding is open.
}

type lotStatus struct {
	Seller  common.Address  `json:"seller"`
	Reserve string          `json:"reserve_eth,omitempty"` // In the open period. Empty if the lot is not offered.
	Holder  *common.Address `json:"holder,omitempty"`      // In the current round.
}

type saleStatus struct {
	Period  uint32      `json:"period"`
	Starts  uint64      `json:"starts"`
	Settled bool        `json:"settled"`
	Bids    []bidStatus `json:"bids"`
}

type bidStatus struct {
	Sellers []common.Address `json:"sellers"`
	Amount  string           `json:"amount_eth"`      // The highest bid, or in a lottery the sum of the bids.
	Buyer   *common.Address  `json:"buyer,omitempty"` // The highest bidder of an auction.
	Won     bool             `json:"won"`
}

// Query selects the optional parts of a Status.
type Query struct {
	Account *common.Address
	Group   *uint32 // If it is nil, the group in which Account sells is selected.
}

// Status reads the marketplace's state in the latest L1 block.
func (s *Session) Status(ctx context.Context, q Query) (_ *Status, err error) {
	if err := s.readHead(ctx); err != nil {
		return nil, err
	}
	m, round := s.Contract, s.Contract.RoundAt(s.head.Time)
	status := Status{Marketplace: m.Address, Namespace: uint64(m.Namespace), RoundSeconds: m.Round,
		PeriodRounds: m.Period, Round: round, Period: m.PeriodOf(round), OpenPeriod: s.openPeriod(),
		BiddingEnds: m.BiddingEnds(s.openPeriod())}
	if status.Groups, err = m.GroupCount(ctx, nil); err != nil {
		return nil, err
	}
	burned, err := m.Burned(ctx, nil)
	if err != nil {
		return nil, err
	}
	status.Burned = txplan.Ether(burned)
	return &status, s.addAccountAndGroup(ctx, q, &status)
}

func (s *Session) addAccountAndGroup(ctx context.Context, q Query, status *Status) (err error) {
	id := uint32(0)
	if q.Account != nil {
		if status.Account, err = s.accountStatus(ctx, *q.Account); err != nil {
			return err
		}
		id = status.Account.Group
	}
	if id != 0 || q.Group != nil {
		status.Group, err = s.groupStatus(ctx, valueOr(q.Group, id), status.Round)
	}
	return err
}

func (s *Session) accountStatus(ctx context.Context, account common.Address) (*accountStatus, error) {
	bond, err := s.Contract.Bond(ctx, nil, account)
	if err != nil {
		return nil, err
	}
	owed, err := s.Contract.Owed(ctx, nil, account)
	if err != nil {
		return nil, err
	}
	offer, err := s.Contract.Offer(ctx, nil, account, s.openPeriod()+1)
	return &accountStatus{Address: account, Bond: txplan.Ether(bond.Amount), BondLeavesAt: bond.LeavesAt,
		Owed: txplan.Ether(owed), Group: offer.Group}, err
}

func (s *Session) groupStatus(ctx context.Context, id uint32, round uint64) (*groupStatus, error) {
	g, err := s.group(ctx, id)
	if err != nil {
		return nil, err
	}
	out := &groupStatus{Number: id, Bond: txplan.Ether(g.Bond), Lottery: g.Lottery, Premium: g.Premium}
	for _, seller := range g.Sellers {
		offer, err := s.Contract.Offer(ctx, nil, seller, s.openPeriod())
		if err != nil {
			return nil, err
		}
		holding, err := s.Contract.Holding(ctx, nil, seller, round)
		if err != nil {
			return nil, err
		}
		lot := lotStatus{Seller: seller}
		if offer.Group == id {
			lot.Reserve = txplan.Ether(offer.Reserve)
		}
		if holding.Right>>8 == uint64(id) {
			lot.Holder = &holding.Holder
		}
		out.Lots = append(out.Lots, lot)
	}
	for period := s.Contract.PeriodOf(round); period <= s.openPeriod(); period++ {
		sale, err := s.saleStatus(ctx, id, &g, period)
		if err != nil {
			return nil, err
		}
		out.Sales = append(out.Sales, sale)
	}
	return out, nil
}

func (s *Session) saleStatus(ctx context.Context, id uint32, g *marketplace.Group,
	period uint32) (saleStatus, error) {
	sale, err := s.Contract.Sale(ctx, nil, id, period)
	out := saleStatus{Period: period, Starts: s.Contract.Start(s.Contract.FirstRound(period)),
		Settled: sale.SettledAt != 0, Bids: []bidStatus{}}
	for _, bundle := range sale.Bundles {
		bids, err := s.Contract.Bids(ctx, nil, id, period, bundle)
		if err != nil {
			return out, err
		}
		bid := bidStatus{Sellers: marketplace.SellersOf(g, bundle), Amount: txplan.Ether(bids.Total),
			Won: slices.Contains(sale.Winners, bundle)}
		if !g.Lottery && bids.Buyer != (common.Address{}) {
			bid.Buyer = &bids.Buyer
		}
		out.Bids = append(out.Bids, bid)
	}
	return out, err
}

// String formats the status for the terminal.
func (s *Status) String() string {
	var b strings.Builder
	fmt.Fprintf(&b, "marketplace %s, namespace %d, %d groups, %s ETH burned\n", s.Marketplace, s.Namespace, s.Groups,
		s.Burned)
	fmt.Fprintf(&b, "round %d of period %d (a period has %d rounds of %d seconds)\n", s.Round, s.Period, s.PeriodRounds,
		s.RoundSeconds)
	fmt.Fprintf(&b, "bidding for period %d ends at %s\n", s.OpenPeriod, inUTC(s.BiddingEnds))
	if a := s.Account; a != nil {
		fmt.Fprintf(&b, "\naccount %s\n  owed  %s ETH\n  bond  %s ETH\n", a.Address, a.Owed, a.Bond)
		if a.BondLeavesAt != 0 {
			fmt.Fprintf(&b, "  the bond's notice period ends at %s\n", inUTC(a.BondLeavesAt))
		}
	}
	if s.Group != nil {
		b.WriteString("\n" + s.Group.String())
	}
	return b.String()
}

func (g *groupStatus) String() string {
	var b strings.Builder
	kind := "auction"
	if g.Lottery {
		kind = "lottery"
	}
	fmt.Fprintf(&b, "group %d: %s, minimum bond %s ETH, premium for proposers %d%%\n",
		g.Number, kind, g.Bond, g.Premium)
	for _, lot := range g.Lots {
		offer, holder := "not offered in the open period", "the current round is not sold"
		if lot.Reserve != "" {
			offer = "reserve price " + lot.Reserve + " ETH"
		}
		if lot.Holder != nil {
			holder = lot.Holder.Hex() + " holds the current round"
		}
		fmt.Fprintf(&b, "  seller %s: %s, %s\n", lot.Seller, offer, holder)
	}
	for _, sale := range g.Sales {
		b.WriteString(sale.String())
	}
	return b.String()
}

func (s *saleStatus) String() string {
	var b strings.Builder
	state := "not settled"
	if s.Settled {
		state = "settled"
	}
	fmt.Fprintf(&b, "period %d, starting at %s: %s, bids for %d bundles\n",
		s.Period, inUTC(s.Starts), state, len(s.Bids))
	for _, bid := range s.Bids {
		fmt.Fprintf(&b, "  %s ETH for %s", bid.Amount, joinAddresses(bid.Sellers))
		if bid.Buyer != nil {
			fmt.Fprintf(&b, " from %s", bid.Buyer)
		}
		if bid.Won {
			b.WriteString(": won")
		}
		b.WriteString("\n")
	}
	return b.String()
}
