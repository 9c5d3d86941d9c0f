package preconfer

import (
	"math/big"
	"strings"
	"testing"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/marketplace"
)

func TestBidderExplainsOncePerPeriodWhyItDoesNotBid(t *testing.T) {
	reserve, low := big.NewInt(5e16), big.NewInt(1e16)
	for name, c := range map[string]struct {
		reserve, budget *big.Int
		totals          map[uint8]*big.Int
		warning         string
	}{
		"at the reserve":    {reserve, reserve, nil, ""},
		"below the reserve": {reserve, low, nil, `"max_price":"0.01","needed":"0.05"`},
		"outbid":            {reserve, reserve, map[uint8]*big.Int{1: reserve}, "the other bids"},
		"not offered":       {nil, reserve, nil, notOffered},
	} {
		var log strings.Builder
		b, state := Bidder{Log: zerolog.New(&log)}, &competition{reserves: []*big.Int{c.reserve}, totals: c.totals}
		for _, period := range []uint32{0, 0, 1, 1} {
			got := b.amount(state, false, marketplace.Ticket{Period: period, Bundle: 1}, Wish{MaxPrice: c.budget})
			if bids := got != nil; bids != (c.warning == "") || bids && (got.Cmp(reserve) != 0 || log.Len() > 0) {
				t.Errorf("%s: the bid is %v, and the log is %q", name, got, log.String())
			}
		}
		if c.warning != "" && strings.Count(log.String(), c.warning) != 2 {
			t.Errorf("%s: the log of two periods is %q", name, log.String())
		}
	}
}
