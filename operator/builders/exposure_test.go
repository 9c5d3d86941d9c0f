package builders_test

import (
	"testing"

	"github.com/espresso-avs/espresso/core/tiramisu/payload"
)

// The submitter can still take its deposit back, so one bid puts the builder's deposit at risk
// (docs/markets/builders.md, "Unsecured payments").
func TestBuilderPaysLeaderForBidThatItHasNotRedeemed(t *testing.T) {
	f := newBidFixture(t, nil)
	deposit := f.deposits[submitterKey.Address()].BalanceGwei
	tx := payload.Transaction{Namespace: 1, Data: make([]byte, 1020)} // It takes exactly 1 KiB.
	f.bid(deposit, 10, tx)
	if sold := f.sell(1, f.space(1, 1<<20)); len(sold) != 1 {
		t.Fatalf("the leader got %d transactions", len(sold))
	}
	if paid := f.payee(f.leaderOf(1)).ReceivedGwei(); paid != deposit*90/100 {
		t.Errorf("the builder paid %d gwei for a bid of %d gwei", paid, deposit)
	}
}
