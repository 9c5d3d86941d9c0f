package builders_test

import (
	"errors"
	"testing"

	"github.com/espresso-avs/espresso/core/market"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/builders"
)

func TestAddBundleRejectsAnExpiredBundle(t *testing.T) {
	_, b := newFixture(t).builder(1, builders.Price{BaseGwei: 10}, 1000)
	b.NoteDecided(&types.Words{Slot: types.Slot{View: 9}, Height: 9})
	for until, expired := range map[types.Height]bool{0: false, 1: true, 9: true, 10: false} {
		_, err := b.AddBundle(&market.Bundle{Transactions: []payload.Transaction{tx(1, "swap")}, Until: until})
		if errors.Is(err, market.ErrBundle) != expired || !expired && err != nil {
			t.Errorf("a bundle until block %d at block 9: %v", until, err)
		}
	}
}
