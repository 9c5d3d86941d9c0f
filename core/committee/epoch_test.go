package committee_test

import (
	"math"
	"testing"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
)

// The previous stake table is kept if the new members have too little stake, or do not form a valid table.
func TestSuccessorKeepsPreviousTableOnLowStake(t *testing.T) {
	before, _ := table(t, 5, 6)
	rows, _ := members(t, 1, 2, 3)
	for name, c := range map[string]struct {
		read []committee.Member
		min  types.Weight
		kept bool
	}{
		"enough":       {rows, 6, false},
		"too little":   {rows, 7, true},
		"nobody":       {nil, 1, true},
		"no good rows": {append(append([]committee.Member(nil), rows...), rows[0]), 1, true},
	} {
		next, kept := committee.Successor(before, c.read, c.min)
		if kept != c.kept || next.Epoch() != before.Epoch()+1 {
			t.Errorf("%s: kept %v, epoch %d", name, kept, next.Epoch())
		}
		if same := next.Commitment() == before.Commitment(); same != kept {
			t.Errorf("%s: table kept %v", name, same)
		}
	}
}

func TestTermsAreRetainedAcrossEpochs(t *testing.T) {
	c, _ := table(t, 1, 1)
	if c.Expires() != math.MaxUint64 || c.ReadAt() != (types.L1Ref{}) {
		t.Fatalf("expires %d, read at %v", c.Expires(), c.ReadAt())
	}
	terms := committee.Terms{ReadAt: types.L1Ref{Number: 7}, Expires: 9, CoinSeed: types.Hash{3}}
	d := c.WithTerms(terms)
	e := d.WithEpoch(8, types.Hash{1})
	if e.Expires() != 9 || e.ReadAt().Number != 7 || d.Epoch() != c.Epoch() || d.Seed() != c.Seed() ||
		c.Expires() != math.MaxUint64 {
		t.Fatalf("%+v", e)
	}
}

// Over 30,000 fallback eras, in which all operators propose, each operator's chain (lane) must be elected in proportion
// to its stake. The elected lane must depend on the coin seed, the epoch and the era.
func TestElectedLanesFollowStake(t *testing.T) {
	c, _ := table(t, 1, 2, 3)
	d := c.WithTerms(committee.Terms{CoinSeed: types.Hash{3}})
	var count [3]int
	differs := 0
	for era := types.Era(1); era < 60_000; era += 2 {
		lane := d.Drawn(era)
		count[lane-1]++
		if lane != c.Drawn(era) || lane != d.WithEpoch(9, types.Hash{}).Drawn(era) {
			differs++
		}
	}
	for i, n := range count {
		if want := 5000 * (i + 1); n < want-300 || n > want+300 {
			t.Errorf("lane %d elected %d times, want about %d", i+1, n, want)
		}
	}
	if differs < 15_000 {
		t.Errorf("seed and epoch changed only %d draws", differs)
	}
}
