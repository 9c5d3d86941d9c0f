package devnet

import (
	"errors"
	"testing"

	"github.com/espresso-avs/espresso/core/types"
)

func TestLoadIsIncompleteIfTransactionsWereRejectedOrLate(t *testing.T) {
	for name, c := range map[string]struct {
		rejected int
		late     uint64
		complete bool
	}{
		"all accepted":         {0, 0, true},
		"below the rate":       {0, 1, false},
		"one of many rejected": {1, 0, false},
	} {
		l := newLoad(&Network{cfg: Config{Load: 100}})
		l.accepted[types.Hash{1}] = 0
		l.rejected, l.late = c.rejected, c.late
		if c.rejected > 0 {
			l.lastErr = errors.New("queue full")
		}
		if err := l.checkComplete(); (err == nil) != c.complete {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestMissingIgnoresTransactionsOfOtherSenders(t *testing.T) {
	l := newLoad(&Network{})
	l.accepted[types.Hash{1}], l.accepted[types.Hash{2}] = 1, 2
	b := newVerifiedTxs(l.d, 1)
	b.seen[types.Hash{1}], b.seen[types.Hash{3}] = 1, 1
	if lost := b.missing(l); len(lost) != 1 || lost[0] != 2 {
		t.Fatalf("missing returned %v, want [2]", lost)
	}
}
