package builders_test

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/client/bundles"
	"github.com/espresso-avs/espresso/client/vouchers"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/builders"
)

func TestBuilderWithOperatorAccountRejectsVouchersButHonorsCredit(t *testing.T) {
	f := newBidFixture(t, nil)
	f.bid(100, 1, kib(1))
	member := f.table.Member(0)
	member.Operator = builderKey.Address()
	f.table = must(committee.New(0, types.Hash{1}, []committee.Member{member}))
	f.finalize(1)
	f.finalize(2)
	_, err := f.submitter.Submit(t.Context(), []payload.Transaction{kib(2)}, bundles.Bid{GweiPerKiB: 200})
	if err == nil || !strings.Contains(err.Error(), "is also an operator") {
		t.Errorf("got %v", err)
	}
	f.wantAccount(100, 100)
	f.bid(100, 0, kib(3))
	f.wantAccount(100, 0)
}

// beforeClaim is a transport that calls itself before a leader claims bundles.
type beforeClaim func()

func (b beforeClaim) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.URL.Path == builders.PathSpaceClaims {
		b()
	}
	return http.DefaultTransport.RoundTrip(r)
}

func TestSellSpaceDoesNotCountAConcurrentPayment(t *testing.T) {
	f := newBidFixture(t, nil)
	f.bid(100, 0, kib(1))
	payee, other := f.payee(f.leaderOf(1)), must(f.payer(builderKey).Pay(f.leaderOf(1), vouchers.Received{}, 50))
	seller := f.seller(1, 1, beforeClaim(func() { payee.Accept(t.Context(), builderKey.Address(), other) }))
	if sold := seller.SellSpace(t.Context(), f.space(1, 1<<20)); len(sold) > 0 || payee.ReceivedGwei() != 50 {
		t.Errorf("%d bundles were sold, and the total is %d gwei", len(sold), payee.ReceivedGwei())
	}
	f.finalize(1)
	next := types.View(2)
	for f.leaderOf(next) != f.leaderOf(1) {
		next++
	}
	if len(seller.SellSpace(t.Context(), f.space(next, 1<<20))) > 0 {
		t.Error("a builder that won without paying is not banned")
	}
	f.now = f.now.Add(11 * time.Minute)
	if sold := seller.SellSpace(t.Context(), f.space(next, 1<<20)); len(sold) != 1 || payee.ReceivedGwei() != 140 {
		t.Errorf("the next sale has %d bundles, and the total is %d gwei", len(sold), payee.ReceivedGwei())
	}
}
