package devnet

import (
	"errors"
	"testing"

	"github.com/espresso-avs/espresso/core/types"
)

// A load is whole when all that was due was submitted and accepted.
func TestALoadIsWholeOnlyWhenNothingWasRefusedOrLate(t *testing.T) {
	for name, c := range map[string]struct {
		refused int
		late    uint64
		whole   bool
	}{
		"all accepted":        {0, 0, true},
		"below the rate":      {0, 1, false},
		"one of many refused": {1, 0, false},
	} {
		l := newLoad(&Network{cfg: Config{Load: 100}})
		l.accepted[types.Hash{1}] = 0
		l.refused, l.late = c.refused, c.late
		if c.refused > 0 {
			l.why = errors.New("queue full")
		}
		if err := l.wantWhole(); (err == nil) != c.whole {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// What was decided and is not this load's hides nothing that is missing.
func TestAStrangersTransactionDoesNotStandForALostOne(t *testing.T) {
	l := newLoad(&Network{})
	l.accepted[types.Hash{1}], l.accepted[types.Hash{2}] = 1, 2
	b := newVerifiedTxs(l.d, 1)
	b.seen[types.Hash{1}], b.seen[types.Hash{3}] = 1, 1
	if lost := b.missing(l); len(lost) != 1 || lost[0] != 2 {
		t.Fatalf("missing are %v, want number 2", lost)
	}
}
