package contracts_test

import (
	"math/big"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/marketplace"
	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/internal/app/marketplace/lottery"
	"github.com/espresso-avs/espresso/internal/app/preconfer"
)

// draw is one period of a lottery for the first seller's lot. The seller has a bond, so that it can bid.
type draw struct {
	*sale
	ticket marketplace.Ticket
	seller *bind.TransactOpts
}

func (s *sale) openLottery(reserve int64) *draw {
	s.send(s.sellers[0])(s.AddBond(gwei(bondGwei)))
	group, period := s.offer(true, reserve)
	return &draw{s, marketplace.Ticket{Group: group, Period: period, Bundle: 1}, s.sellers[0]}
}

func (d *draw) plain(amount int64) (poster.Call, error) {
	return d.Bid(d.ticket.Group, d.ticket.Period, 1, big.NewInt(amount))
}

func (d *draw) limited(amount, limit int64) (poster.Call, error) {
	return lottery.Bid(d.Contract, d.ticket, big.NewInt(amount), big.NewInt(limit))
}

func (d *draw) bids() marketplace.Bids {
	bids, err := d.Bids(d.w.t.Context(), nil, d.ticket.Group, d.ticket.Period, 1)
	must(d.w.t, err)
	return bids
}

// want checks the price of the period, and what the buyers can withdraw.
func (d *draw) want(price int64, owed ...int64) {
	d.w.t.Helper()
	var got []int64
	for i := range owed {
		got = append(got, d.owed(d.buyers[i].From))
	}
	if total := d.bids().Total.Int64(); total != price || !slices.Equal(got, owed) {
		d.w.t.Fatalf("the price is %d and the buyers are owed %v, want %d and %v", total, got, price, owed)
	}
}

// settle ends the sale, and returns the number of rounds of each holder.
func (d *draw) settle() map[common.Address]int {
	d.endBidding()
	d.send(d.seller)(d.Settle(d.ticket.Group, d.ticket.Period))
	rounds := map[common.Address]int{}
	for round := d.FirstRound(d.ticket.Period); round < d.FirstRound(d.ticket.Period+1); round++ {
		h, err := d.Holding(d.w.t.Context(), nil, d.seller.From, round)
		must(d.w.t, err)
		rounds[h.Holder]++
	}
	return rounds
}

// The seller's own bid is paid back to it, so it must not be able to take the buyer's rounds without a refund.
func testLotteryGivesRoundsOrRefundDespiteSeller(t *testing.T, w *fixture) {
	d := w.deployMarketplace(20).openLottery(1000)
	buyer := d.buyers[0]
	d.send(buyer)(d.plain(1000))
	d.send(d.seller)(d.plain(99_000))
	rounds := d.settle()
	if d.want(99_000, 1000); rounds[d.seller.From] != 20 || d.owed(d.seller.From) != 99_000 {
		t.Errorf("the seller has %d rounds, and is owed %d", rounds[d.seller.From], d.owed(d.seller.From))
	}

	// The seller is faster than the buyer's transaction.
	d.ticket.Period++
	d.send(d.seller)(d.plain(2000))
	d.reject(buyer, "PriceAboveLimit")(d.plain(1000))
	d.settle()

	// The most that the seller can do is to raise the price to the buyer's limit.
	d.ticket.Period++
	d.send(buyer)(d.plain(1000))
	d.send(d.seller)(d.plain(1500))
	d.want(2000, 1500)
	if got := d.settle()[buyer.From]; got < 3 || got > 7 {
		t.Errorf("a quarter of the price bought %d of 20 rounds", got)
	}
	d.wantBalanced()
}

func testLotteryPaysBackTheLowestLimitsFirst(t *testing.T, w *fixture) {
	d := w.deployMarketplace(100).openLottery(500)
	alice, bob, carol := d.buyers[0], d.buyers[1], d.buyers[2]
	d.send(alice)(d.limited(400, 600))
	d.send(bob)(d.limited(300, 600)) // Of equal limits, the earlier bid stays.
	d.want(600, 0, 100, 0)
	d.reject(carol, "PriceAboveLimit")(d.limited(300, 600))
	d.reject(carol, "BidTooLow")(d.limited(12, 1e6))
	d.send(carol)(d.limited(1e6, 1000)) // A large bid gets no more than its limit allows.
	d.want(1000, 400, 300, 1e6-1000)
	d.send(bob)(d.limited(250, 5000))
	d.want(1000, 400, 300, 1e6-750)
	if tickets := d.bids().Tickets; tickets != 3 {
		t.Errorf("%d tickets are stored, although two were paid back", tickets)
	}
	rounds := d.settle()
	if got := rounds[bob.From]; got < 22 || got > 28 || rounds[carol.From] != 100-got {
		t.Errorf("tickets of 250 and 750 wei won these rounds: %v", rounds)
	}
	d.reject(bob, "NotRefundable")(d.Refund(d.ticket))
	d.wantBalanced()

	// A sale below the reserve price refunds the parts that were not paid back before.
	d.ticket.Period++
	d.send(alice)(d.limited(100, 100))
	d.send(bob)(d.limited(200, 300))
	d.send(carol)(d.limited(150, 400))
	d.settle()
	for d.ticket.Index = range d.bids().Tickets {
		if buyer, _, err := d.Ticket(t.Context(), nil, d.ticket); err != nil || buyer == (common.Address{}) {
			d.reject(alice, "NotRefundable")(d.Refund(d.ticket))
		} else {
			d.send(alice)(d.Refund(d.ticket))
		}
	}
	d.want(300, 500, 500, 1e6-600)
	d.wantBalanced()
}

// Small bids must not make a later bid too expensive for one transaction.
func testLotteryBoundsTheGasOfABid(t *testing.T, w *fixture) {
	d := w.deployMarketplace(20).openLottery(1)
	for i := range int64(60) {
		d.send(d.buyers[0])(d.limited(1000+i, 1e9))
	}
	tickets := d.bids().Tickets
	gas := d.send(d.buyers[1])(d.limited(1e6, 1e6))
	t.Logf("gas: a bid that pays back %d tickets %d", tickets, gas)
	if d.want(1e6, 60*1000+59*30); tickets > 53 || gas > 4e6 {
		t.Errorf("a bid that pays back %d tickets takes %d gas", tickets, gas)
	}
}

// The seller raises its reserve price and bids itself, so that the contract's default limit would not help.
func testPreconferPaysAtMostMaxPriceInLottery(t *testing.T, w *fixture) {
	d := w.deployMarketplace(20).openLottery(100)
	bidder := d.startBidder(preconfer.Wish{Sellers: []common.Address{d.seller.From}, MaxPrice: big.NewInt(1000),
		LotteryBid: big.NewInt(400)})
	d.send(d.buyers[0])(d.plain(100))
	next := func(reserve int64) {
		d.send(d.seller)(d.Sell(d.ticket.Group, big.NewInt(reserve)))
		d.ticket.Period = d.endBidding()
	}
	next(900)
	must(t, bidder.Step(t.Context()))
	d.want(400, 0)
	d.send(d.seller)(d.plain(800))
	d.want(1000, 200)
	next(5000)
	must(t, bidder.Step(t.Context()))
	d.want(0)
	next(100)
	d.send(d.seller)(d.plain(1000))
	must(t, bidder.Step(t.Context()))
	d.want(1000)
}

func testPreconferBidsInLotteryOfReleasedMarketplace(t *testing.T, w *fixture) {
	code, err := os.ReadFile("testdata/0.4.0/PaddedMarketplace.hex")
	must(t, err)
	released := &bind.MetaData{ABI: bindings.PaddedMarketplaceMetaData.ABI, Bin: strings.TrimSpace(string(code))}
	d := w.deploySale(released, 20).openLottery(5000)
	if has, err := lottery.HasLimits(t.Context(), w.client, d.Contract); err != nil || has {
		t.Fatalf("the released marketplace has limits: %v, %v", has, err)
	}
	bidder := d.startBidder(preconfer.Wish{Sellers: []common.Address{d.seller.From}, MaxPrice: big.NewInt(1000)})
	must(t, bidder.Step(t.Context()))
	d.want(0)
	d.send(d.buyers[0])(d.plain(100))
	d.ticket.Period = d.endBidding()
	must(t, bidder.Step(t.Context()))
	d.want(1000)
}
