package store

import (
	"encoding/binary"
	"testing"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/released"
)

// The index of the recording has a segment file for block 5. Block 3 was indexed later, and is in no segment.
func TestOpenUsesTheTransactionIndexOfARelease(t *testing.T) {
	t.Run("0.4.0", func(t *testing.T) { checkReleasedIndex(t, released.Rare040) })
	t.Run("0.5.0", func(t *testing.T) { checkReleasedIndex(t, released.Rare050) })
}

func checkReleasedIndex(t *testing.T, scenario released.Scenario) {
	s, err := Open(scenario.Unpack(t, "store"), SmallOptions())
	must(t, err)
	defer closeStore(t, s)
	want := map[types.Hash]Location{{0xff}: {3, 43, 1}}
	for _, i := range []uint64{0, 77_777, 1<<17 - 1} {
		var hash types.Hash
		binary.BigEndian.PutUint64(hash[:], i<<40)
		want[hash] = Location{5, 42, 0}
	}
	for hash, place := range want {
		if got, err := s.Transaction(hash); err != nil || got != place {
			t.Errorf("transaction %s is at %+v, want %+v: %v", hash, got, place, err)
		}
	}
	// A rebuilt index would have a segment that includes block 3, and no entry in memory.
	if covered, _ := s.index.Covered(); covered != 5 || s.index.Flushed() || s.rebuilds != 0 {
		t.Errorf("the segment was not used: the files cover height %d after %d rebuilds", covered, s.rebuilds)
	}
}
