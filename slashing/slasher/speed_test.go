package slasher_test

import (
	"testing"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/avstest"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/slashing/cases"
	"github.com/espresso-avs/espresso/slashing/evidence"
)

// Simultaneous offenses must all be slashed within three L1 blocks, including the transaction that reserves the
// reporter's reward. The test covers three kinds of offense and two epochs, with six offenses at a time.
func TestSlasherSlashesManyCasesWithinThreeBlocks(t *testing.T) {
	testsize.Slow(t)
	const operators, together = 6, 6
	w := newSlasherFixture(t, avstest.New(t, avstest.Options{Operators: operators, Window: 250}))
	w.open(withReward)
	defer w.kill()
	var all []*evidence.Evidence
	for epoch := range types.Epoch(2) {
		for i := range types.OperatorIndex(operators) {
			all = append(all, w.votesIn(epoch, i, 9), w.proposalsIn(epoch, i, 9), w.lieIn(epoch, i, 20))
		}
	}
	worst := uint64(0)
	for len(all) > 0 {
		batch := all[:min(together, len(all))]
		all = all[len(batch):]
		began := w.head()
		var ids []types.Hash
		for _, e := range batch {
			ids = append(ids, w.offer(e))
		}
		w.until(10, func() bool {
			for _, id := range ids {
				if s := w.state(id); s != cases.Included && s != cases.Final {
					return false
				}
			}
			return true
		})
		for _, id := range ids {
			c, _ := w.stored.Case(id)
			took := c.Block - began
			worst = max(worst, took)
			if took > 3 {
				t.Errorf("case %s was slashed %d blocks after it was heard", id.Short(), took)
			}
		}
	}
	w.until(10, func() bool {
		for _, c := range w.stored.Cases() {
			if c.State != cases.Final {
				return false
			}
		}
		return true
	})
	t.Logf("%d cases, the slowest took %d blocks", len(w.stored.Cases()), worst)
	if n := len(w.stored.Cases()); n != 6*operators {
		t.Errorf("%d cases", n)
	}
}

func (f *slasherFixture) head() uint64 {
	f.t.Helper()
	n, err := f.L1.Client().BlockNumber(f.t.Context())
	if err != nil {
		f.t.Fatal(err)
	}
	return n
}
