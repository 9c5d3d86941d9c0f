package builders_test

import (
	"bytes"
	"context"
	"errors"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/client/bundles"
	"github.com/espresso-avs/espresso/client/vouchers"
	"github.com/espresso-avs/espresso/core/market"
	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/builders"
)

const builderKey, submitterKey = account(7), account(8)

// deposits is a Vouchers contract. Accounts that it does not list have nothing.
type deposits map[types.Address]vouchers.Deposit

func (deposits) Contract() vouchers.Contract {
	return vouchers.Contract{ChainID: 31337, Address: types.Address{0xf0}}
}

func (d deposits) Deposit(_ context.Context, payer, _ types.Address) (vouchers.Deposit, error) {
	return d[payer], nil
}

// bidFixture is a builder that accepts bids, and a submitter.
type bidFixture struct {
	*fixture
	deposits  deposits
	url       string
	builder   *builders.Builder
	submitter *bundles.Client
	payees    map[types.Address]*vouchers.Payee // The operators' vouchers.
	height    types.Height
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func newBidFixture(t *testing.T, change func(*builders.BuilderConfig)) *bidFixture {
	f := &bidFixture{fixture: newFixture(t), payees: map[types.Address]*vouchers.Payee{}, deposits: deposits{
		builderKey.Address(): {BalanceGwei: 1e6}, submitterKey.Address(): {BalanceGwei: 1e6}}}
	l := must(net.Listen("tcp", "127.0.0.1:0"))
	f.url = "http://" + l.Addr().String()
	cfg := builders.BuilderConfig{URL: f.url, Domain: domain, Tables: f, Account: builderKey, MaxBytes: 1 << 20,
		Pool: mempool.DefaultLimits(), Bundles: 16, Now: f.clock, Payments: &builders.Payments{MarginPercent: 10,
			Payer: f.payer(builderKey), Payee: f.payee(builderKey.Address())}}
	if change != nil {
		change(&cfg)
	}
	f.builder = builders.NewBuilder(cfg)
	ended := make(chan error, 1)
	go func() { ended <- builders.NewServer(f.builder, l, zerolog.Nop()).Run(t.Context()) }()
	t.Cleanup(func() { <-ended })
	f.submitter = must(bundles.New(bundles.Config{URL: f.url, Payer: f.payer(submitterKey)}))
	return f
}

func (f *bidFixture) payer(a account) *vouchers.Payer {
	p := must(vouchers.OpenPayer(f.t.TempDir(), f.deposits.Contract(), a))
	f.t.Cleanup(func() { _ = p.Close() })
	return p
}

func (f *bidFixture) payee(self types.Address) *vouchers.Payee {
	if f.payees[self] == nil {
		p := must(vouchers.OpenPayee(vouchers.PayeeConfig{Dir: f.t.TempDir(), Self: self, Deposits: f.deposits,
			Now: f.clock}))
		f.t.Cleanup(func() { _ = p.Close() })
		f.payees[self] = p
	}
	return f.payees[self]
}

func (f *bidFixture) leaderOf(view types.View) types.Address {
	return f.table.Operator(f.table.Leader(types.Slot{View: view}))
}

// seller returns the client of the operator that leads a view.
func (f *bidFixture) seller(view types.View, price uint64, transport http.RoundTripper) *builders.Buyer {
	self := f.leaderOf(view)
	return must(builders.NewBuyer(builders.BuyerConfig{Builders: []string{f.url}, Domain: domain, Self: self,
		Signer: operatorKey{f.keys[self]}, Escrow: f, Patience: 20 * time.Second, Now: f.clock, Log: zerolog.Nop(),
		GweiPerKiB: price, Vouchers: f.payee(self), HTTP: transport}))
}

func (f *bidFixture) space(view types.View, room int, pending ...payload.Transaction) *builders.Space {
	return &builders.Space{Slot: types.Slot{View: view}, Height: f.height + 1, Room: room, Pending: pending,
		Hashes:   payload.Hashes(pending),
		Excluded: func(h []types.Hash) ([]bool, error) { return make([]bool, len(h)), nil }}
}

// sell returns the transactions for which the builder pays the leader of a view.
func (f *bidFixture) sell(price uint64, s *builders.Space) (txs []payload.Transaction) {
	for _, b := range f.seller(s.Slot.View, price, nil).SellSpace(f.t.Context(), s) {
		txs = append(txs, b.Transactions...)
	}
	return txs
}

func (f *bidFixture) finalize(view types.View, txs ...payload.Transaction) {
	f.height++
	w := &types.Words{Slot: types.Slot{View: view}, Height: f.height}
	w.Header.Proposer = f.table.Leader(w.Slot)
	f.builder.NoteDecided(w)
	if err := f.builder.NoteTransactions(w, payload.Hashes(txs)); err != nil {
		f.t.Fatal(err)
	}
}

func (f *bidFixture) bid(gweiPerKiB, blocks uint64, txs ...payload.Transaction) types.Hash {
	return must(f.submitter.Submit(f.t.Context(), txs, bundles.Bid{GweiPerKiB: gweiPerKiB, Blocks: blocks}))
}

func (f *bidFixture) wantStatus(id types.Hash, state bundles.State, charged uint64) {
	f.t.Helper()
	if s := must(f.submitter.Status(f.t.Context(), id)); s.State != state || s.ChargedGwei != charged {
		f.t.Errorf("got %+v, want %s with a charge of %d gwei", s, state, charged)
	}
}

func (f *bidFixture) wantAccount(total, credit uint64) {
	f.t.Helper()
	a := must(f.submitter.Account(f.t.Context(), submitterKey.Address()))
	if a.Received.TotalGwei != total || a.CreditGwei != credit {
		f.t.Errorf("the total is %d and the credit %d, want %d and %d", a.Received.TotalGwei, a.CreditGwei, total,
			credit)
	}
}

// kib returns a transaction that takes 1 KiB of a payload.
func kib(fill byte) payload.Transaction {
	return payload.Transaction{Namespace: 1, Data: bytes.Repeat([]byte{fill}, 1024-payload.PrefixSize)}
}

func TestBidIsSoldOnlyToLeadersWhosePriceItCovers(t *testing.T) {
	f := newBidFixture(t, nil)
	id := f.bid(100, 0, kib(1), kib(2))
	if sold := f.sell(91, f.space(1, 1<<20)); len(sold) > 0 {
		t.Error("the builder paid more than the bid less its margin")
	}
	f.wantStatus(id, bundles.Pending, 0)
	sold := f.sell(90, f.space(2, 1<<20))
	if got := f.payee(f.leaderOf(2)).ReceivedGwei(); len(sold) != 2 || got != 180 {
		t.Fatalf("the leader got %d transactions and %d gwei, want 2 and 180", len(sold), got)
	}
	f.wantStatus(id, bundles.Sold, 0)
	if again := f.sell(1, f.space(3, 1<<20)); len(again) > 0 {
		t.Error("the builder paid the next leader for the same bundle")
	}
	f.finalize(2, sold...)
	f.wantStatus(id, bundles.Included, 200)
	f.wantAccount(200, 0)
}

func TestBidIsRejectedUnpaidIfNoLeaderHasSpaceForIt(t *testing.T) {
	f := newBidFixture(t, nil)
	f.sell(1, f.space(1, 1<<20)) // One empty block does not make a large bundle acceptable.
	for range 16 {
		f.sell(1, f.space(1, 2048, kib(9)))
	}
	large := []payload.Transaction{kib(1), kib(2), kib(3)}
	_, err := f.submitter.Submit(t.Context(), large, bundles.Bid{GweiPerKiB: 10})
	if e, ok := errors.AsType[*bundles.Error](err); !ok || e.Status != 400 || !strings.Contains(e.Detail, "for 2048") {
		t.Errorf("got %v, want a rejection that names the limit", err)
	}
	f.wantAccount(0, 0)
	if got := must(f.submitter.Prices(t.Context())).Leaders[0].SpaceBytes; got != 2048 {
		t.Errorf("the builder reports %d bytes of space", got)
	}
	f.bid(10, 0, kib(4), kib(5), kib(9)) // The leader has listed the last transaction.
	other := types.View(2)
	for f.leaderOf(other) == f.leaderOf(1) {
		other++
	}
	f.sell(1, f.space(other, 4096))
	f.bid(10, 0, large...)
}

func TestHighestBidsGetTheSpace(t *testing.T) {
	f := newBidFixture(t, nil)
	f.bid(10, 0, kib(1))
	f.bid(30, 0, kib(3))
	f.bid(20, 0, kib(2))
	if sold := f.sell(1, f.space(1, 2048)); len(sold) != 2 || sold[0].Data[0] != 3 || sold[1].Data[0] != 2 {
		t.Errorf("got %d transactions, want those with the bids 30 and 20", len(sold))
	}
}

func TestBidIsNotChargedUnlessTheBuilderGetsItIncluded(t *testing.T) {
	f := newBidFixture(t, nil)
	expires, free, split := f.bid(10, 1, kib(1)), f.bid(10, 0, kib(2)), f.bid(10, 0, kib(3), kib(4))
	f.wantAccount(40, 0)
	f.finalize(1, kib(2), kib(3))
	f.wantStatus(expires, bundles.Expired, 0)
	f.wantStatus(free, bundles.Included, 0)
	f.wantStatus(split, bundles.Conflict, 0)
	f.wantAccount(40, 40)
	// A client that has lost its files continues with the credit and the voucher that the builder has.
	f.submitter = must(bundles.New(bundles.Config{URL: f.url, Payer: f.payer(submitterKey), LimitGwei: 50}))
	f.bid(45, 0, kib(5))
	f.wantAccount(45, 0)
	_, err := f.submitter.Submit(t.Context(), []payload.Transaction{kib(6)}, bundles.Bid{GweiPerKiB: 6})
	if !errors.Is(err, bundles.ErrLimit) {
		t.Errorf("a bid above the spending limit: %v", err)
	}
}

func TestRepeatedBidForTheSameTransactionIsChargedOnce(t *testing.T) {
	f := newBidFixture(t, nil)
	first := f.bid(100, 50, kib(1))
	f.sell(1, f.space(1, 4096))
	second := f.bid(200, 60, kib(1))
	if sold := f.sell(1, f.space(2, 4096)); len(sold) != 1 {
		t.Fatalf("the second leader got %d transactions", len(sold))
	}
	f.finalize(2, kib(1))
	f.wantStatus(first, bundles.Included, 0)
	f.wantStatus(second, bundles.Included, 200)
	f.wantAccount(300, 100)
}

func TestBundleWithoutBidHasStatus(t *testing.T) {
	f := newBidFixture(t, nil)
	included := must(f.builder.AddBundle(&market.Bundle{Transactions: []payload.Transaction{kib(1)}}))
	expired := must(f.builder.AddBundle(&market.Bundle{Transactions: []payload.Transaction{kib(2)}, Until: 1}))
	f.wantStatus(included, bundles.Pending, 0)
	f.finalize(1, kib(1))
	f.wantStatus(included, bundles.Included, 0)
	f.wantStatus(expired, bundles.Expired, 0)
	var rejection *bundles.Error
	if _, err := f.submitter.Status(t.Context(), types.Hash{1}); !errors.As(err, &rejection) ||
		rejection.Status != 404 {
		t.Errorf("the status of an unknown bundle: %v", err)
	}
}

func TestAddBidRejectsInvalidSubmissions(t *testing.T) {
	f := newBidFixture(t, nil)
	f.finalize(1, kib(9))
	const poor, leaving = account(9), account(10)
	f.deposits[leaving.Address()] = vouchers.Deposit{BalanceGwei: 1e6, Leaving: true}
	for name, c := range map[string]struct {
		payer, signer account
		tx            byte
		until         types.Height
		bid, paid     uint64
		want          error
	}{
		"expired":            {submitterKey, submitterKey, 1, 1, 10, 10, market.ErrBundle},
		"never expires":      {submitterKey, submitterKey, 1, 0, 10, 10, market.ErrBundle},
		"valid for too long": {submitterKey, submitterKey, 1, 2 + bundles.MaxBlocks, 10, 10, market.ErrBundle},
		"already final":      {submitterKey, submitterKey, 9, 5, 10, 10, market.ErrBundle},
		"no bid":             {submitterKey, submitterKey, 1, 5, 0, 10, market.ErrBundle},
		"another's credit":   {submitterKey, poor, 1, 5, 10, 10, market.ErrBundle},
		"voucher too small":  {submitterKey, submitterKey, 1, 5, 11, 10, builders.ErrCredit},
		"no deposit":         {poor, poor, 1, 5, 10, 10, vouchers.ErrDeposit},
		"notice given":       {leaving, leaving, 1, 5, 10, 10, vouchers.ErrDeposit},
	} {
		id := (&market.Bundle{Transactions: []payload.Transaction{kib(c.tx)}, Until: c.until}).ID()
		_, err := f.builder.AddBid(t.Context(), &bundles.Submission{
			Transactions: []bundles.Transaction{{Namespace: 1, Payload: kib(c.tx).Data}},
			Until:        c.until, BidGwei: c.bid, Payer: c.payer.Address(),
			Signature: must(c.signer.Sign(bundles.BidDigest(f.deposits.Contract(), builderKey.Address(), id, c.bid))),
			Voucher:   must(f.payer(c.payer).Pay(builderKey.Address(), vouchers.Received{}, c.paid))})
		if !errors.Is(err, c.want) {
			t.Errorf("%s: got %v, want %v", name, err, c.want)
		}
	}
}

func TestHigherBidEvictsLowestFromFullBuilder(t *testing.T) {
	f := newBidFixture(t, func(c *builders.BuilderConfig) { c.Bundles = 2 })
	low, high := f.bid(1, 0, kib(1)), f.bid(9, 0, kib(2))
	f.bid(5, 0, kib(3))
	f.wantStatus(low, bundles.Outbid, 0)
	f.wantStatus(high, bundles.Pending, 0)
	_, err := f.submitter.Submit(t.Context(), []payload.Transaction{kib(4)}, bundles.Bid{GweiPerKiB: 5})
	if err == nil {
		t.Error("a full builder accepted a bid that is not higher")
	}
}

func TestBuilderFetchesListedTransactionsAndBundlesThem(t *testing.T) {
	var f *bidFixture
	f = newBidFixture(t, func(c *builders.BuilderConfig) {
		c.Payments.Fetch = true
		c.Payments.Inspect = func(l builders.PendingList) {
			seen := l.Transactions[1]
			f.bid(50, 0, payload.Transaction{Namespace: seen.Namespace, Data: seen.Payload}, kib(3))
		}
	})
	sold := f.sell(90, f.space(1, 1024, kib(1), kib(2))) // The bid only has to pay for the second KiB.
	if len(sold) != 2 || sold[0].Hash() != kib(2).Hash() || sold[1].Hash() != kib(3).Hash() {
		t.Errorf("got %d transactions, want the listed one and the paid one", len(sold))
	}
	if list := f.builder.Pending(); len(list.Transactions) != 2 ||
		!bytes.Equal(list.Transactions[0].Payload, kib(1).Data) {
		t.Error("the builder does not show the listed data")
	}
}

func TestLeaderDoesNotChargeForOrderedTransactionsOrTrustEmptyDeposit(t *testing.T) {
	f := newBidFixture(t, nil)
	f.bid(10, 0, kib(1))
	s := f.space(1, 1<<20)
	s.Excluded = func([]types.Hash) ([]bool, error) { return []bool{true}, nil }
	if len(f.sell(1, s)) > 0 {
		t.Error("the leader sold space to a transaction of its parent block")
	}
	f.deposits[builderKey.Address()] = vouchers.Deposit{BalanceGwei: 8}
	if len(f.sell(1, f.space(2, 1<<20))) > 0 {
		t.Error("the leader accepted a fee of 9 gwei from a builder with a deposit of 8")
	}
}

func TestBuilderStopsPayingLeaderThatOmitsBundles(t *testing.T) {
	f := newBidFixture(t, nil)
	id, thief, sales := f.bid(10, 0, kib(1)), f.leaderOf(1), 0
	for view := types.View(1); view < 40; view++ {
		if f.leaderOf(view) == thief {
			sales += len(f.sell(1, f.space(view, 1<<20)))
		}
		f.finalize(view)
	}
	if sales != 2 {
		t.Errorf("the builder paid the same leader %d times, want 2", sales)
	}
	f.wantStatus(id, bundles.Pending, 0)
}

// rewriting sends a leader's requests to a test server.
type rewriting struct{ to *url.URL }

func (r rewriting) RoundTrip(request *http.Request) (*http.Response, error) {
	request = request.Clone(request.Context())
	request.URL.Host = r.to.Host
	return http.DefaultTransport.RoundTrip(request)
}

// A builder of release 0.2.0 responds to the routes for space like any other unknown path.
func TestLeaderBuysWholePayloadFromBuilderWithoutSpaceRoutes(t *testing.T) {
	f := newBidFixture(t, func(c *builders.BuilderConfig) { c.Price.BaseGwei = 50 })
	f.funds[builderKey.Address()] = 1000
	must(f.builder.Add(kib(1)))
	var unknown atomic.Int32
	proxy := httputil.NewSingleHostReverseProxy(must(url.Parse(f.url)))
	old := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !strings.HasPrefix(r.URL.Path, "/v1/space") {
			proxy.ServeHTTP(w, r)
			return
		}
		unknown.Add(1)
		http.NotFound(w, r)
	}))
	defer old.Close()
	slot, transport := types.Slot{View: 1}, rewriting{must(url.Parse(old.URL))}
	if _, err := f.seller(1, 51, transport).Buy(t.Context(), slot, types.Hash{1}, 1, 1<<20); err == nil {
		t.Error("the leader accepted a payload below its price")
	}
	leader := f.seller(1, 50, transport)
	leader.SellSpace(t.Context(), f.space(1, 1<<20))
	if len(leader.SellSpace(t.Context(), f.space(1, 1<<20))) > 0 || unknown.Load() != 1 {
		t.Errorf("the leader requested an unknown route %d times, want once", unknown.Load())
	}
	if p, err := leader.Buy(t.Context(), slot, types.Hash{1}, 1, 1<<20); err != nil || p.Offer.FeeGwei != 50 {
		t.Errorf("got %v, %v; want a payload for 50 gwei", p, err)
	}
}
