package gaslimit

import (
	"math"
	"testing"

	"github.com/ethereum/go-ethereum/core/types"
)

func TestCapAndMarginFollowTheFork(t *testing.T) {
	osaka := &types.Header{GasLimit: 64_000_000}
	small := &types.Header{GasLimit: 6_400_000}
	amsterdam := &types.Header{GasLimit: 64_000_000, SlotNumber: new(uint64)}
	for _, c := range []struct {
		name                  string
		head                  *types.Header
		limit, estimate, want uint64
	}{
		{"Osaka", osaka, 1 << 24, 100_000, 125_000},
		{"Osaka near the cap", osaka, 1 << 24, 16_000_000, 1 << 24},
		{"Osaka with small blocks", small, 6_400_000, 6_000_000, 6_300_000},
		{"Amsterdam", amsterdam, 64_000_000, 36_000_000, 45_000_000},
		{"Amsterdam near the cap", amsterdam, 64_000_000, 60_000_000, 63_000_000},
		{"an absurd estimate", amsterdam, 64_000_000, math.MaxUint64, 64_000_000},
	} {
		if limit, got := Cap(c.head), WithMargin(c.estimate, c.head); limit != c.limit || got != c.want {
			t.Errorf("%s: cap %d and limit %d, want %d and %d", c.name, limit, got, c.limit, c.want)
		}
	}
}
