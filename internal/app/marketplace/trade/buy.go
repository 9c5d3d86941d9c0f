package trade

import (
	"context"
	"errors"
	"fmt"
	"math/big"
	"slices"
	"strings"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/marketplace"
	"github.com/espresso-avs/espresso/internal/app/marketplace/lottery"
	"github.com/espresso-avs/espresso/internal/app/txplan"
)

// Bond adds to a buyer's bond, and cancels a notice.
type Bond struct {
	Amount *big.Int
}

func (p Bond) plan(ctx context.Context, s *Session, plan *Plan) error {
	bond, err := s.Contract.Bond(ctx, nil, s.on.Address)
	if err != nil {
		return err
	}
	plan.Summary = fmt.Sprintf("The bond of %s changes from %s to %s ETH.", s.on.Address, txplan.Ether(bond.Amount),
		txplan.Ether(new(big.Int).Add(bond.Amount, p.Amount)))
	return plan.add("add to the bond")(s.Contract.AddBond(p.Amount))
}

// Unbond gives notice to withdraw a buyer's bond.
type Unbond struct{}

func (Unbond) plan(ctx context.Context, s *Session, plan *Plan) error {
	bond, err := s.Contract.Bond(ctx, nil, s.on.Address)
	switch {
	case err != nil:
		return err
	case bond.LeavesAt != 0:
		plan.Summary = fmt.Sprintf("Nothing to do: the notice period ends at %s.", inUTC(bond.LeavesAt))
		return nil
	case bond.Amount.Sign() == 0:
		return fmt.Errorf("%s has no bond", s.on.Address)
	}
	plan.Summary = fmt.Sprintf("The bond of %s ETH can be withdrawn after about %s.", txplan.Ether(bond.Amount),
		inUTC(s.head.Time+s.Contract.Notice()))
	// A provider that lacks logs must not keep an account from leaving.
	if end, err := s.paidUntil(ctx); err != nil {
		plan.Summary += fmt.Sprintf(" Warning: failed to check whether this account has paid for rounds: %v.", err)
	} else if end > s.head.Time {
		plan.Summary += fmt.Sprintf(" Warning: this account has paid for rounds until %s. After the notice, nodes "+
			"ignore its preconfirmations, and winning bids are not refunded.", inUTC(end))
	}
	return plan.add("give notice")(s.Contract.GiveNotice())
}

// paidUntil returns the end of the last recent period for which the account has a bid that has won or can win, or 0.
func (s *Session) paidUntil(ctx context.Context) (end uint64, err error) {
	c, head := s.Contract, s.head.Number.Uint64()
	// Bidding for the current period began at most this many seconds ago, and a block takes at least one second.
	blocks := (2*uint64(c.Period) + uint64(c.Lead)) * uint64(c.Round)
	tickets, err := c.TicketsOf(ctx, s.Chain, s.on.Address, head-min(head, blocks), head)
	if err != nil {
		return 0, err
	}
	for _, t := range tickets {
		sale, err := c.Sale(ctx, nil, t.Group, t.Period)
		if err != nil {
			return 0, err
		}
		buyer, _, err := c.Ticket(ctx, nil, t)
		if err != nil {
			return 0, err
		}
		if buyer == s.on.Address && (sale.SettledAt == 0 || slices.Contains(sale.Winners, t.Bundle)) {
			end = max(end, c.Start(c.FirstRound(t.Period+1)))
		}
	}
	return end, nil
}

// Bid bids for one period of a bundle of rollups.
type Bid struct {
	Group   uint32
	Sellers []common.Address // If it is empty, the bundle has every seller that offers its rollups.
	Period  *uint32          // If it is nil, the bid is for the period that is open.
	Amount  *big.Int
	// MaxPrice is the highest price of the whole period that a bid in a lottery accepts, or nil for the default.
	MaxPrice *big.Int
}

func (p Bid) plan(ctx context.Context, s *Session, plan *Plan) error {
	id, period, amount := p.Group, valueOr(p.Period, s.openPeriod()), p.Amount
	g, err := s.group(ctx, id)
	if err != nil {
		return err
	}
	bundle, reserve, err := s.bundle(ctx, id, &g, period, p.Sellers)
	if err != nil {
		return err
	}
	bids, err := s.Contract.Bids(ctx, nil, id, period, bundle)
	if err != nil {
		return err
	}
	plan.Group, plan.Period = id, period
	plan.Summary = fmt.Sprintf("The bid is for period %d of %s. Run `espresso marketplace settle` after %s.", period,
		joinAddresses(marketplace.SellersOf(&g, bundle)), inUTC(s.Contract.BiddingEnds(period)))
	switch {
	case g.Lottery:
		return p.planTicket(ctx, s, plan, bundle, reserve)
	case p.MaxPrice != nil:
		return fmt.Errorf("--max-price is for lotteries, but group %d is an auction, whose price is your bid", id)
	case bids.Buyer == s.on.Address && bids.Total.Cmp(amount) >= 0:
		plan.Summary = fmt.Sprintf("Nothing to do: this account has the highest bid, %s ETH.", txplan.Ether(bids.Total))
		return nil
	case amount.Cmp(reserve) < 0:
		return fmt.Errorf("the bid cannot win: the reserve prices of the bundle add up to %s ETH",
			txplan.Ether(reserve))
	}
	return plan.add("bid")(s.Contract.Bid(id, period, bundle, amount))
}

// planTicket completes the plan for a bid in a lottery.
func (p Bid) planTicket(ctx context.Context, s *Session, plan *Plan, bundle uint8, reserve *big.Int) error {
	const followed = " A preconfer with this account then also bids in this group."
	hasLimits, err := lottery.HasLimits(ctx, s.Chain, s.Contract)
	limit := lottery.Limit(p.MaxPrice, p.Amount, reserve)
	switch {
	case err != nil:
		return err
	case !hasLimits && p.MaxPrice != nil:
		return errors.New("this marketplace cannot enforce --max-price, because it is of version 0.4.0 or earlier")
	case !hasLimits:
		plan.Summary += " This is a lottery without limits, so only bid if you trust its sellers. They can dilute " +
			"your bid at no cost, and keep it." + followed
		return plan.add("bid")(s.Contract.Bid(plan.Group, plan.Period, bundle, p.Amount))
	case limit.Sign() == 0 || limit.Cmp(reserve) < 0:
		return fmt.Errorf("the bid cannot win: it accepts a price of at most %s ETH, and the reserve prices add up to "+
			"%s ETH; raise --amount or --max-price", txplan.Ether(limit), txplan.Ether(reserve))
	}
	plan.Summary += fmt.Sprintf(" This is a lottery, in which the bid accepts a price of at most %s ETH for all %d "+
		"rounds (--max-price). If other bids raise the price further, it is paid back.%s", txplan.Ether(limit),
		s.Contract.Period, followed)
	ticket := marketplace.Ticket{Group: plan.Group, Period: plan.Period, Bundle: bundle}
	return plan.add("bid")(lottery.Bid(s.Contract, ticket, p.Amount, limit))
}

// bundle returns the bundle of the wanted sellers, and the sum of its reserve prices. It returns an error if one of
// the lots is not offered in the period.
func (s *Session) bundle(ctx context.Context, id uint32, g *marketplace.Group, period uint32,
	wanted []common.Address) (bundle uint8, reserve *big.Int, err error) {
	if _, listed := marketplace.BundleOf(g, wanted...); !listed {
		return 0, nil, fmt.Errorf("a --seller is not in group %d, which has %s", id, joinAddresses(g.Sellers))
	}
	reserve = new(big.Int)
	for lot, seller := range g.Sellers {
		offer, err := s.Contract.Offer(ctx, nil, seller, period)
		named := slices.Contains(wanted, seller)
		switch {
		case err != nil:
			return 0, nil, err
		case offer.Group != id && named:
			return 0, nil, fmt.Errorf("%s does not offer its rollups in group %d for period %d", seller, id, period)
		case offer.Group == id && (named || len(wanted) == 0):
			bundle |= 1 << lot
			reserve.Add(reserve, offer.Reserve)
		}
	}
	if bundle == 0 {
		return 0, nil, fmt.Errorf("no seller offers its rollups in group %d for period %d: an offer starts with the "+
			"next period that opens for bidding", id, period)
	}
	return bundle, reserve, nil
}

// Settle selects the winners of a period, and credits the sellers.
type Settle struct {
	Group  uint32
	Period *uint32 // If it is nil, the last period whose bidding has ended is settled.
}

func (p Settle) plan(ctx context.Context, s *Session, plan *Plan) error {
	if _, err := s.group(ctx, p.Group); err != nil {
		return err
	}
	plan.Group, plan.Period = p.Group, valueOr(p.Period, s.openPeriod()-1)
	sale, err := s.Contract.Sale(ctx, nil, plan.Group, plan.Period)
	switch {
	case err != nil:
		return err
	case sale.SettledAt != 0:
		return p.report(ctx, s, plan)
	case len(sale.Bundles) == 0:
		return fmt.Errorf("period %d of group %d has no bids: choose the period with --period", plan.Period, plan.Group)
	}
	plan.Summary = fmt.Sprintf("Period %d of group %d has bids for %d bundles.", plan.Period, plan.Group,
		len(sale.Bundles))
	return plan.add("settle")(s.Contract.Settle(plan.Group, plan.Period))
}

func (p Settle) report(ctx context.Context, s *Session, plan *Plan) error {
	g, err := s.group(ctx, p.Group)
	if err != nil {
		return err
	}
	sale, err := s.saleStatus(ctx, plan.Group, &g, plan.Period)
	if err != nil {
		return err
	}
	plan.Summary = strings.TrimSpace(sale.String())
	return nil
}

// Withdraw collects an account's proceeds, losing bids and covers, and its bond after the notice period.
type Withdraw struct {
	To        common.Address
	FromBlock uint64 // The first L1 block to search for losing bids.
}

func (p Withdraw) plan(ctx context.Context, s *Session, plan *Plan) error {
	if p.To == (common.Address{}) {
		return errors.New("--to is the zero address, which would burn the ETH")
	}
	total, err := s.Contract.Owed(ctx, nil, s.on.Address)
	if err != nil {
		return err
	}
	unsettled, err := s.planRefunds(ctx, plan, p.FromBlock, total)
	if err != nil {
		return err
	}
	bond, err := s.Contract.Bond(ctx, nil, s.on.Address)
	if err == nil && bond.LeavesAt != 0 && bond.LeavesAt <= s.head.Time {
		total.Add(total, bond.Amount)
		err = plan.add("release the bond")(s.Contract.Release())
	} else if bond.LeavesAt != 0 {
		unsettled += fmt.Sprintf(" The notice period of the bond ends at %s.", inUTC(bond.LeavesAt))
	}
	if err != nil || total.Sign() == 0 {
		plan.Summary = "Nothing to withdraw." + unsettled
		return err
	}
	plan.Summary = fmt.Sprintf("%s receives %s ETH.%s", p.To, txplan.Ether(total), unsettled)
	return plan.addDependent("withdraw")(s.Contract.Withdraw(p.To))
}

// planRefunds adds the refunds of the account's losing bids to the plan, and their amounts to total. It returns a
// remark about bids whose sale should have been settled.
func (s *Session) planRefunds(ctx context.Context, plan *Plan, from uint64, total *big.Int) (string, error) {
	tickets, err := s.Contract.TicketsOf(ctx, s.Chain, s.on.Address, from, s.head.Number.Uint64())
	if err != nil {
		return "", fmt.Errorf("search for losing bids (--from-block skips older blocks): %w", err)
	}
	remark := ""
	for _, t := range tickets {
		sale, err := s.Contract.Sale(ctx, nil, t.Group, t.Period)
		if err != nil {
			return "", err
		}
		if slices.Contains(sale.Winners, t.Bundle) || t.Period >= s.openPeriod() {
			continue
		}
		buyer, amount, err := s.Contract.Ticket(ctx, nil, t)
		if err == nil && buyer == s.on.Address && sale.SettledAt == 0 {
			remark = fmt.Sprintf(" A bid waits for `espresso marketplace settle --group %d --period %d …`.", t.Group,
				t.Period)
		} else if err == nil && buyer == s.on.Address {
			total.Add(total, amount)
			name := fmt.Sprintf("refund bid %d for bundle %d of group %d in period %d", t.Index, t.Bundle, t.Group,
				t.Period)
			err = plan.add(name)(s.Contract.Refund(t))
		}
		if err != nil {
			return "", err
		}
	}
	return remark, nil
}
