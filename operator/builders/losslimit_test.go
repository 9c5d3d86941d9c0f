package builders_test

import (
	"errors"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/client/bundles"
	"github.com/espresso-avs/espresso/client/vouchers"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/builders"
)

// A bid of 1,000 gwei costs the builder 900, so this limit allows two of them.
const testBid, testFee, testLimit = 1000, 900, 2000

// limitedBuilder is a builder with a loss limit.
type limitedBuilder struct {
	*bidFixture
	dir  string
	pay  *builders.Payments
	from *vouchers.Payer // The submitter's.
	view types.View      // The last view whose leader has asked for an offer.
}

func newLimitedBuilder(t *testing.T) *limitedBuilder {
	b := &limitedBuilder{dir: t.TempDir()}
	b.bidFixture = newBidFixture(t, func(cfg *builders.BuilderConfig) { b.pay = cfg.Payments })
	// The server reads the payments when it starts, so they are only replaced once it responds.
	if err := must(http.Get(b.url + builders.PathHealth)).Body.Close(); err != nil {
		t.Fatal(err)
	}
	b.from = b.payer(submitterKey)
	b.open()
	t.Cleanup(b.close)
	return b
}

func (b *limitedBuilder) open() {
	b.pay.Payer = must(vouchers.OpenPayer(b.dir, b.deposits.Contract(), builderKey))
	b.pay.Payee = must(vouchers.OpenPayee(vouchers.PayeeConfig{Dir: b.dir, Self: builderKey.Address(),
		Deposits: b.deposits, Now: b.clock}))
	b.pay.Limit = must(builders.OpenLossLimit(b.dir, testLimit, b.pay.Payer, b.deposits))
}

func (b *limitedBuilder) close() {
	if err := errors.Join(b.pay.Payer.Close(), b.pay.Payee.Close()); err != nil {
		b.t.Error(err)
	}
}

// restart reads all payments from disk again, after it has removed the files that match the patterns.
func (b *limitedBuilder) restart(remove ...string) {
	b.close()
	for _, pattern := range remove {
		for _, path := range must(filepath.Glob(filepath.Join(b.dir, pattern))) {
			if err := os.Remove(path); err != nil {
				b.t.Fatal(err)
			}
		}
	}
	b.open()
}

// trade bids for one block, and reports whether the builder has paid its leader.
func (b *limitedBuilder) trade(include bool) bool {
	b.view++
	b.submitter = must(bundles.New(bundles.Config{URL: b.url, Payer: b.from})) // A new client reads the new height.
	b.bid(testBid, 1, kib(byte(b.view)))
	sold := b.sell(1, b.space(b.view, 1<<20))
	if include {
		b.finalize(b.view, sold...)
	} else {
		b.finalize(b.view)
	}
	return len(sold) > 0
}

// redeem sets what the builder has redeemed from the submitter.
func (b *limitedBuilder) redeem(totalGwei uint64) {
	b.deposits[submitterKey.Address()] = vouchers.Deposit{BalanceGwei: 1e6, RedeemedGwei: totalGwei}
}

func (b *limitedBuilder) wantUncollected(gwei uint64) {
	b.t.Helper()
	err := b.pay.Limit.Refresh(b.t.Context())
	if got := b.pay.Limit.UncollectedGwei(); err != nil || got != gwei {
		b.t.Fatalf("%d gwei are not collected (%v), want %d", got, err, gwei)
	}
}

func TestLossLimitHoldsForManyPayersAndRestarts(t *testing.T) {
	b := newLimitedBuilder(t)
	for payer := account(20); payer < 25; payer++ {
		b.deposits[payer.Address()] = vouchers.Deposit{BalanceGwei: testBid}
		b.from = b.payer(payer)
		if paid := b.trade(true); paid != (payer < 22) {
			t.Errorf("the builder paid for the bid of payer %d: %t", payer, paid)
		}
		b.restart()
	}
	b.wantUncollected(2 * testFee)
}

func TestLossLimitIsRestoredByRedemptionsButNotRaisedByEarnings(t *testing.T) {
	b := newLimitedBuilder(t)
	for trades := uint64(1); trades <= 12; trades++ {
		if !b.trade(true) {
			t.Fatalf("the builder did not pay for bid %d", trades)
		}
		b.wantUncollected(testFee)
		b.redeem(trades * testBid)
		b.wantUncollected(0)
	}
	b.restart()
	if first, second, third := b.trade(true), b.trade(true), b.trade(true); !first || !second || third {
		t.Error("want exactly two payments for bids that are not redeemed")
	}
	b.wantUncollected(2 * testFee)
}

// A leader that omits a bundle keeps the builder's payment, and the submitter keeps its credit.
func TestLossLimitCountsOmittedBundlesDespiteRedeemedCredit(t *testing.T) {
	b := newLimitedBuilder(t)
	for trades := uint64(1); trades <= 2; trades++ {
		if !b.trade(false) {
			t.Fatalf("the builder did not pay for bid %d", trades)
		}
		b.redeem(b.pay.Payee.ReceivedGwei())
		b.wantUncollected(trades * testFee)
	}
	if b.trade(false) {
		t.Error("the builder paid for a third bundle")
	}
}

func TestLossLimitAppliesToEachOfferAndBid(t *testing.T) {
	b := newLimitedBuilder(t)
	_, err := b.submitter.Submit(t.Context(), []payload.Transaction{kib(9)}, bundles.Bid{GweiPerKiB: 1e6})
	if err == nil || !strings.Contains(err.Error(), "loss limit") || b.pay.Payee.ReceivedGwei() != 0 {
		t.Errorf("a bid of the whole deposit: %v, with %d gwei paid", err, b.pay.Payee.ReceivedGwei())
	}
	for fill := range byte(3) {
		b.bid(testBid, 10, kib(fill))
	}
	if sold := b.sell(1, b.space(1, 1<<20)); len(sold) != 2 {
		t.Errorf("the builder paid for %d of three bundles, want 2", len(sold))
	}
}

// Each of two offers is within the limit, but their sum is not.
func TestLossLimitAppliesToClaimsOfEarlierOffers(t *testing.T) {
	b := newLimitedBuilder(t)
	b.bid(2*testBid, 10, kib(1))
	late := b.seller(2, 1, beforeClaim(func() { b.sell(1, b.space(1, 1<<20)) }))
	if sold := late.SellSpace(t.Context(), b.space(2, 1<<20)); len(sold) > 0 {
		t.Error("the builder paid both leaders")
	}
	b.wantUncollected(2 * testFee)
}

func TestLossLimitSurvivesMissingFiles(t *testing.T) {
	for name, pattern := range map[string]string{"an older release": "collected-*", "a lost directory": "*.json"} {
		t.Run(name, func(t *testing.T) {
			b := newLimitedBuilder(t)
			for trades := uint64(1); trades <= 24; trades++ {
				if trades == 13 {
					b.restart(pattern)
					b.wantUncollected(0)
				}
				if !b.trade(true) {
					t.Fatalf("the builder did not pay for bid %d", trades)
				}
				if got := b.pay.Limit.UncollectedGwei(); got != testFee {
					t.Fatalf("after bid %d, %d gwei are not collected", trades, got)
				}
				b.redeem(trades * testBid)
				b.wantUncollected(0)
			}
		})
	}
}
