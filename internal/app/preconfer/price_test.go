package preconfer

import (
	"math/big"
	"strings"
	"testing"
)

func TestWinningPriceBeatsTheBestOtherAllocation(t *testing.T) {
	n := big.NewInt
	for name, c := range map[string]struct {
		totals map[uint8]*big.Int
		bundle uint8
		want   int64
	}{
		"only the reserves":            {nil, 0b011, 30},
		"own bid is ignored":           {map[uint8]*big.Int{0b011: n(99)}, 0b011, 30},
		"two single bids":              {map[uint8]*big.Int{0b001: n(50), 0b010: n(25)}, 0b011, 76},
		"bid below its reserve":        {map[uint8]*big.Int{0b001: n(50), 0b010: n(5)}, 0b011, 71},
		"bundle minus the other lot":   {map[uint8]*big.Int{0b011: n(100), 0b010: n(60)}, 0b001, 41},
		"bid for a lot that is absent": {map[uint8]*big.Int{0b101: n(500)}, 0b001, 10},
		"bid for the other lot":        {map[uint8]*big.Int{0b010: n(60)}, 0b001, 10},
		"rival at its reserve":         {map[uint8]*big.Int{0b011: n(30)}, 0b001, 11},
	} {
		state := competition{reserves: []*big.Int{n(10), n(20), nil}, totals: c.totals}
		if got := state.winningPrice(c.bundle); got.Int64() != c.want {
			t.Errorf("%s: got %s, want %d", name, got, c.want)
		}
	}
}

func TestConfigAcceptsTheSampleAndReportsEveryError(t *testing.T) {
	c, err := LoadConfig("../../../config-files/preconfer.yaml")
	if cover, limit := c.CoverGwei(); err != nil || cover != 100_000 || limit != 100_000_000 {
		t.Fatalf("got the cover %d and the limit %d: %v", cover, limit, err)
	}
	for bid, valid := range map[string]bool{"0.0002": true, "0.01": true, "0.00019": false, "0.011": false} {
		if c.Bids[0].LotteryBid = bid; (c.Validate() == nil) != valid {
			t.Errorf("a lottery_bid of %s ETH: %v", bid, c.Validate())
		}
	}
	c.Rollups, c.API.URL, c.MaxLoss, c.Bids[0].MaxPrice = nil, "example.org", c.Cover, "-1"
	for _, key := range []string{"rollups:", "api.url:", "max_loss:", "bids[0].max_price:"} {
		if err := c.Validate(); err == nil || !strings.Contains(err.Error(), key) {
			t.Errorf("%s is not reported: %v", key, err)
		}
	}
}
