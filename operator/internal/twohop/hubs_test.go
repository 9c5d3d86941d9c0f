package twohop

import (
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/core/mempool/batch"
	"github.com/espresso-avs/espresso/core/types"
)

func TestPlanForHubsUsesTheSmallField(t *testing.T) {
	const hubs = 256
	s := Stakes{Weights: slices.Repeat([]types.Weight{1}, hubs), Quorum: hubs/2 + 1, Hubs: true}
	for size := 2 * minPiece; size <= batch.MaxBytes; size += minPiece {
		plan := NewPlan(s, make([]types.OperatorIndex, hubs-1), size)
		if size <= 128<<10 && plan.Total > 256 {
			t.Fatalf("a batch of %d bytes has %d pieces, which GF(2^8) cannot encode", size, plan.Total)
		}
		each, copies := s.RetryPieces(0, plan.Needed), s.RetryCopies(plan.Needed)
		if last := len(plan.First) + (hubs*each-1)/copies; last != plan.Total-1 {
			t.Fatalf("the retry round of %d bytes ends with piece %d, but there are %d", size, last, plan.Total)
		}
		if different := divideUp(int(s.Quorum)*each, copies); different < plan.Needed {
			t.Fatalf("a quorum may only hold %d of the %d needed pieces of %d bytes", different, plan.Needed, size)
		}
	}
}
