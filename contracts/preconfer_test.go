package contracts_test

import (
	"context"
	"fmt"
	"math/big"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/core/types"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/marketplace"
	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/internal/app/preconfer"
	"github.com/espresso-avs/espresso/internal/eth/ethlogs"
)

// startBidder returns a bidder for the first buyer, whose transaction manager runs until the test ends.
func (s *sale) startBidder(wishes ...preconfer.Wish) *preconfer.Bidder {
	t := s.w.t
	cfg := poster.Config{Journal: filepath.Join(t.TempDir(), "journal"), Confirmations: 1, Poll: 20 * time.Millisecond}
	account, err := poster.Open(cfg, s.w.client, poster.FromKey(s.w.l1.Account(firstBuyer).Key), zerolog.Nop())
	must(t, err)
	ctx, stop := context.WithCancel(t.Context())
	done := make(chan error)
	go func() { done <- account.Run(ctx) }()
	t.Cleanup(func() {
		stop()
		<-done
		must(t, account.Close())
	})
	return &preconfer.Bidder{Contract: s.Contract, L1: s.w.client, Poster: account, Wishes: wishes, Log: zerolog.Nop()}
}

func testPreconferDoesNotOutbidItself(t *testing.T, w *fixture) {
	s := w.deployMarketplace(300)
	group, period := s.offer(false, 100, 100)
	sellers := []common.Address{s.sellers[0].From, s.sellers[1].From}
	bidder := s.startBidder(preconfer.Wish{Sellers: sellers, MaxPrice: big.NewInt(1000)},
		preconfer.Wish{Sellers: sellers[:1], MaxPrice: big.NewInt(2000)})
	wantBids := func(both, first int64) {
		t.Helper()
		for range 2 {
			must(t, bidder.Step(t.Context()))
		}
		for bundle, want := range map[uint8]int64{0b11: both, 0b01: first} {
			if got, err := s.Bids(t.Context(), nil, group, period, bundle); err != nil || got.Total.Int64() != want {
				t.Fatalf("the bid for bundle %d is %v (%v), want %d", bundle, got.Total, err, want)
			}
		}
	}
	wantBids(200, 0)
	s.send(s.buyers[1])(s.Bid(group, period, 0b11, big.NewInt(400)))
	wantBids(421, 0)
	s.send(s.buyers[1])(s.Bid(group, period, 0b11, big.NewInt(990))) // a raise would exceed the first budget
	wantBids(990, 891)
}

func testPreconferDoesNotFollowSellerIntoLottery(t *testing.T, w *fixture) {
	s := w.deployMarketplace(20)
	wish := preconfer.Wish{Sellers: []common.Address{s.sellers[0].From}, MaxPrice: big.NewInt(1000)}
	bidder := s.startBidder(wish)
	wantBids := func(group, period uint32, want int64) {
		t.Helper()
		must(t, bidder.Step(t.Context()))
		if got, err := s.Bids(t.Context(), nil, group, period, 1); err != nil || got.Total.Int64() != want {
			t.Fatalf("the bids in group %d are %v (%v), want %d", group, got.Total, err, want)
		}
	}
	auction, period := s.offer(false, 100)
	wantBids(auction, period, 100)
	lottery, period := s.offer(true, 100)
	wantBids(lottery, period, 0)

	s.send(s.buyers[0])(s.Bid(lottery, period, 1, big.NewInt(300))) // The account's owner trusts the seller.
	wantBids(lottery, period, 300)
	wantBids(lottery, s.endBidding(), 1000)
	bidder = &preconfer.Bidder{Contract: s.Contract, L1: w.client, Poster: bidder.Poster, Wishes: bidder.Wishes}
	wantBids(lottery, s.endBidding(), 1000) // A restart does not end that.
}

// stalledEndpoint always reports the same newest block.
type stalledEndpoint struct {
	ethlogs.Source
	head *types.Header
}

func (e stalledEndpoint) HeaderByNumber(context.Context, *big.Int) (*types.Header, error) {
	return e.head, nil
}

func testPreconferDistrustsLaggingEndpoint(t *testing.T, w *fixture) {
	s := w.deployMarketplace(300)
	l1 := stalledEndpoint{head: w.latest()}
	closed := s.RoundAt(l1.head.Time) + marketplace.TakeAhead // the last round that can no longer be taken
	_, _, err := preconfer.ReadTaking(t.Context(), s.Contract, l1, 1, closed)
	must(t, err)
	_, _, err = preconfer.ReadTaking(t.Context(), s.Contract, l1, 1, closed+1)
	if !strings.Contains(fmt.Sprint(err), "check l1_rpc") {
		t.Errorf("for a round that can still be taken: %v", err)
	}
}
