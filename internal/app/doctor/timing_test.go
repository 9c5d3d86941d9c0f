package doctor

import (
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/types"
)

func TestMajorityIgnoresAMinorityOfTheStake(t *testing.T) {
	weights := []types.Weight{1, 1, 2, 4}
	for _, c := range []struct {
		values []time.Duration // Zero is an operator that did not respond.
		want   time.Duration
	}{
		{[]time.Duration{5, 9, 9, 5}, 5},
		{[]time.Duration{9, 9, 9, 5}, 0},
		{[]time.Duration{9, 0, 0, 0}, 0},
	} {
		if got := majority(c.values, weights); got != c.want {
			t.Errorf("%d: got %d, want %d", c.values, got, c.want)
		}
	}
}
