package preconfer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math/big"
	"slices"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/crypto"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/avs/marketplace"
	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/internal/app/marketplace/lottery"
	"github.com/espresso-avs/espresso/internal/eth/ethlogs"
)

const (
	// lookBackPeriods is how many periods of earlier bids a Bidder finds after a restart.
	lookBackPeriods = 24
	// reorgDepth is how many L1 blocks a Bidder reads again in each step.
	reorgDepth = 64

	notOffered = "not bidding, because a seller does not offer its rollups in this period"
	notJoined  = "not bidding, because this account has not entered the lottery; read about its risks in " +
		"docs/markets/market.md, and bid once with `espresso marketplace bid`"
	belowReserve = "not bidding, because max_price is below the reserve price"
	belowOthers  = "not bidding, because max_price is too low to beat the other bids"
)

// BidderL1 is the part of an Ethereum client that a Bidder uses.
type BidderL1 interface {
	ethlogs.Source
	bind.ContractCaller
}

// Bidder buys sequencing rights: it bids, settles the sales in which it has bid, and withdraws what it is owed. It
// keeps no state on disk, because each step starts from the contract. One goroutine owns it.
type Bidder struct {
	Contract *marketplace.Contract
	L1       BidderL1
	Poster   *poster.Poster
	Wishes   []Wish
	Log      zerolog.Logger

	tickets map[marketplace.Ticket]bool // the account's bids in sales that may need further action
	joined  map[uint32]bool             // the groups in which the account has bid
	scanned uint64                      // the last L1 block whose bids were read
	warned  map[string]uint32           // for each list of sellers, the period after that of the last warning
}

// Step sends the transactions that are due, and waits for them. The Poster must be running.
func (b *Bidder) Step(ctx context.Context) error {
	if _, err := b.Poster.Drain(ctx); err != nil { // a bid of an interrupted run must not be placed twice
		return err
	}
	head, err := b.L1.HeaderByNumber(ctx, nil)
	if err != nil {
		return fmt.Errorf("read Ethereum's newest block: %w", err)
	}
	if err := b.findTickets(ctx, head.Number.Uint64()); err != nil {
		return err
	}
	var errs []error
	for _, t := range slices.Collect(maps.Keys(b.tickets)) {
		if t.Period < b.Contract.OpenAt(head.Time) {
			errs = append(errs, b.conclude(ctx, head, t))
		}
	}
	for _, w := range b.Wishes {
		errs = append(errs, b.bid(ctx, head, w))
	}
	return errors.Join(errs...)
}

func (b *Bidder) findTickets(ctx context.Context, head uint64) error {
	from := b.scanned - min(b.scanned, reorgDepth)
	if b.tickets == nil {
		from = head - min(head, lookBackPeriods*uint64(b.Contract.Period))
	}
	found, err := b.Contract.TicketsOf(ctx, b.L1, b.Poster.Address(), from, head)
	if err != nil {
		return err
	}
	if b.scanned = head; b.tickets == nil {
		b.tickets, b.joined = map[marketplace.Ticket]bool{}, map[uint32]bool{}
	}
	for _, t := range found {
		b.tickets[t], b.joined[t.Group] = true, true
	}
	return nil
}

// conclude settles a sale after its bidding has ended. In later steps, it reclaims the bid if that lost, and withdraws
// everything that the account is owed.
func (b *Bidder) conclude(ctx context.Context, head *gethtypes.Header, t marketplace.Ticket) error {
	c, self := b.Contract, b.Poster.Address()
	sale, err := c.Sale(ctx, nil, t.Group, t.Period)
	if err != nil {
		return err
	}
	buyer, _, err := c.Ticket(ctx, nil, t)
	if err != nil {
		return err
	}
	owed, err := c.Owed(ctx, nil, self)
	if err != nil {
		return err
	}
	var call poster.Call
	var action string
	switch {
	case buyer == self && sale.SettledAt == 0:
		call, err = c.Settle(t.Group, t.Period)
		action = fmt.Sprintf("settle period %d of group %d", t.Period, t.Group)
	case buyer == self && !slices.Contains(sale.Winners, t.Bundle):
		call, err = c.Refund(t)
		action = fmt.Sprintf("reclaim the losing bid for period %d", t.Period)
	case owed.Sign() > 0:
		return b.withdraw(ctx, head, owed)
	default:
		delete(b.tickets, t)
		return nil
	}
	if err != nil {
		return err
	}
	return b.send(ctx, action, call, head.Number.Bytes())
}

func (b *Bidder) withdraw(ctx context.Context, head *gethtypes.Header, owed *big.Int) error {
	call, err := b.Contract.Withdraw(b.Poster.Address())
	if err != nil {
		return err
	}
	return b.send(ctx, fmt.Sprintf("withdraw %s ETH", enroll.FormatUnits(owed, 18)), call, head.Number.Bytes())
}

// bid places or raises the bid for a bundle in the open period, unless it already wins or would cost too much.
func (b *Bidder) bid(ctx context.Context, head *gethtypes.Header, w Wish) error {
	c, period := b.Contract, b.Contract.OpenAt(head.Time)
	offer, err := c.Offer(ctx, nil, w.Sellers[0], period)
	if err != nil {
		return err
	}
	if offer.Group == 0 {
		b.warn(w, period).Msg(notOffered)
		return nil
	}
	group, err := c.Group(ctx, nil, offer.Group)
	if err != nil {
		return err
	}
	bundle, together := marketplace.BundleOf(&group, w.Sellers...)
	if !together {
		return fmt.Errorf("the sellers %s are not all in group %d, so they need separate bids", w.Sellers, offer.Group)
	}
	t := marketplace.Ticket{Group: offer.Group, Period: period, Bundle: bundle}
	// A seller can move its lot to a lottery at any time. There, a bid is paid in full even without competition, and
	// an old marketplace lets the seller dilute it. The account's owner must therefore place the first bid.
	if group.Lottery && !b.joined[t.Group] {
		b.warn(w, period).Uint32("group", t.Group).Msg(notJoined)
		return nil
	}
	state, err := b.readCompetition(ctx, &group, t)
	if err != nil {
		return err
	}
	amount := b.amount(state, group.Lottery, t, w)
	if amount == nil {
		return nil
	}
	bond, err := c.Bond(ctx, nil, b.Poster.Address())
	if err != nil {
		return err
	}
	if bond.Reliable().Cmp(group.Bond) < 0 {
		return fmt.Errorf("cannot bid, because group %d requires a bond of %s ETH, and %s has %s ETH; add to it with "+
			"`espresso marketplace bond`", t.Group, enroll.FormatUnits(group.Bond, 18), b.Poster.Address(),
			enroll.FormatUnits(bond.Reliable(), 18))
	}
	// A bid that was outbid stays in the contract. Withdraw it before such bids tie up more than the budget.
	if owed, err := c.Owed(ctx, nil, b.Poster.Address()); err != nil {
		return err
	} else if owed.Cmp(w.MaxPrice) >= 0 {
		return b.withdraw(ctx, head, owed)
	}
	return b.place(ctx, t, amount, state, w)
}

// place sends a bid. In a lottery with limits, the bid's limit is max_price.
func (b *Bidder) place(ctx context.Context, t marketplace.Ticket, amount *big.Int, state *competition, w Wish) error {
	call, err := b.Contract.Bid(t.Group, t.Period, t.Bundle, amount)
	if state.limited {
		call, err = lottery.Bid(b.Contract, t, amount, w.MaxPrice)
	}
	if err != nil {
		return err
	}
	// The job's ID does not depend on the block, so a provider that lags cannot cause a second bid.
	return b.send(ctx, fmt.Sprintf("bid %s ETH for bundle %d of group %d in period %d",
		enroll.FormatUnits(amount, 18), t.Bundle, t.Group, t.Period), call, amount.Bytes())
}

// amount returns what to bid for the bundle of t, or nil. In a lottery, that is a fixed amount, once. In an auction,
// it is the lowest bid that currently wins, unless the account would have to outbid itself for one of the lots.
func (b *Bidder) amount(state *competition, isLottery bool, t marketplace.Ticket, w Wish) *big.Int {
	reserve := state.reserve(t.Bundle)
	if reserve == nil {
		b.warn(w, t.Period).Msg(notOffered)
		return nil
	}
	warn := func(price *big.Int, message string) {
		b.warn(w, t.Period).Str("max_price", enroll.FormatUnits(w.MaxPrice, 18)).
			Str("needed", enroll.FormatUnits(price, 18)).Msg(message)
	}
	bids := marketplace.Bids{Total: cmp.Or(state.totals[t.Bundle], common.Big0)}
	if isLottery {
		switch {
		case b.hasBid(t):
			return nil
		case state.limited && w.MaxPrice.Cmp(reserve) < 0:
			warn(reserve, belowReserve)
			return nil
		case state.limited && w.MaxPrice.Cmp(bids.Total) <= 0:
			warn(new(big.Int).Add(bids.Total, common.Big1), belowOthers)
			return nil
		case w.MaxPrice.Cmp(reserve) < 0:
			warn(reserve, "max_price is below the reserve price, so the lottery needs other bids to take place")
		}
		return cmp.Or(w.LotteryBid, w.MaxPrice)
	}
	price := state.winningPrice(t.Bundle)
	if raise := bids.MinimumRaise(); raise.Cmp(price) > 0 {
		price = raise
	}
	switch {
	case state.winsPartOf(t.Bundle):
	case w.MaxPrice.Cmp(reserve) < 0:
		warn(reserve, belowReserve)
	case w.MaxPrice.Cmp(price) < 0:
		warn(price, belowOthers)
	default:
		return price
	}
	return nil
}

// hasBid reports whether the account has bid for the bundle of t in its period.
func (b *Bidder) hasBid(t marketplace.Ticket) bool {
	for own := range b.tickets {
		if own.Index = t.Index; own == t {
			return true
		}
	}
	return false
}

// warn starts a warning about a bid. After the first one in a period, it returns nil, which logs nothing.
func (b *Bidder) warn(w Wish, period uint32) *zerolog.Event {
	sellers := fmt.Sprint(w.Sellers)
	if period < b.warned[sellers] {
		return nil
	}
	if b.warned == nil {
		b.warned = map[string]uint32{}
	}
	b.warned[sellers] = period + 1
	return b.Log.Warn().Str("sellers", sellers).Uint32("period", period)
}

func (b *Bidder) readCompetition(ctx context.Context, group *marketplace.Group,
	t marketplace.Ticket) (*competition, error) {
	state := &competition{reserves: make([]*big.Int, len(group.Sellers)), totals: map[uint8]*big.Int{}}
	for lot, seller := range group.Sellers {
		offer, err := b.Contract.Offer(ctx, nil, seller, t.Period)
		if err != nil {
			return nil, err
		}
		if offer.Group == t.Group {
			state.reserves[lot] = offer.Reserve
		}
	}
	sale, err := b.Contract.Sale(ctx, nil, t.Group, t.Period)
	if err != nil {
		return nil, err
	}
	for _, bundle := range sale.Bundles {
		bids, err := b.Contract.Bids(ctx, nil, t.Group, t.Period, bundle)
		if err != nil {
			return nil, err
		}
		if state.totals[bundle] = bids.Total; bids.Buyer == b.Poster.Address() {
			state.own = append(state.own, bundle)
		}
	}
	if group.Lottery {
		state.limited, err = lottery.HasLimits(ctx, b.L1, b.Contract)
	}
	return state, err
}

// send executes a call at most once for each salt, and waits for the result. A revert is not an error, because it
// usually means that another account was faster, and the next step reads the contract again.
func (b *Bidder) send(ctx context.Context, action string, call poster.Call, salt []byte) error {
	job := poster.Job{ID: crypto.Keccak256Hash(call.Data, salt), To: *call.To, Data: call.Data,
		Value: (*hexutil.Big)(call.Value)}
	if err := b.Poster.Submit(ctx, job); err != nil {
		return fmt.Errorf("%s: %w", action, err)
	}
	outcome, err := b.Poster.Wait(ctx, job.ID)
	switch {
	case err != nil:
		return fmt.Errorf("%s: %w", action, err)
	case outcome.State == poster.Confirmed:
		b.Log.Info().Str("action", action).Stringer("tx", outcome.Tx).Msg("marketplace transaction confirmed")
	default:
		b.Log.Warn().Str("action", action).Str("reason", outcome.Reason).Msg("marketplace transaction reverted")
	}
	return nil
}

// CheckWishes returns an error if a bid includes a seller that is not among those of the configured rollups.
func CheckWishes(wishes []Wish, served []common.Address) error {
	for i, w := range wishes {
		for _, seller := range w.Sellers {
			if !slices.Contains(served, seller) {
				return fmt.Errorf("bids[%d].sellers: %s is not the seller of any rollup under rollups", i, seller)
			}
		}
	}
	return nil
}
