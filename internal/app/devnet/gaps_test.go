package devnet

import (
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/types"
)

func TestBlockGapsIncludesJoiningButNotDoubleSigning(t *testing.T) {
	join, doubleSign := timeSpan{time.Unix(2, 0), time.Unix(10, 0)}, timeSpan{time.Unix(21, 0), time.Unix(22, 0)}
	var got blockGaps
	var parent types.Words
	for i, second := range []uint64{1, 16, 20, 27, 28} {
		block := types.Words{Height: types.Height(1 + i)}
		block.Slot.View = types.View(1 + i)
		block.Header.TimestampMs = 1000 * second
		got.take(&parent, &block, join, doubleSign)
		parent = block
	}
	want := blockGaps{gap: 15 * time.Second, at: 2, joinGap: 15 * time.Second, doubleSignGap: 7 * time.Second}
	if got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestBlockGapsCountsLostViews(t *testing.T) {
	parent, always := types.Slot{Epoch: 1, View: 9}, timeSpan{time.Unix(-1, 0), time.Unix(1, 0)}
	for name, c := range map[string]struct {
		slot       types.Slot
		doubleSign timeSpan
		lost       types.View
		fails      bool
	}{
		"the next view":           {slot: types.Slot{Epoch: 1, View: 10}},
		"the next epoch":          {slot: types.Slot{Epoch: 2, View: 1}},
		"a lost view":             {slot: types.Slot{Epoch: 1, View: 11}, lost: 1, fails: true},
		"an epoch's first view":   {slot: types.Slot{Epoch: 2, View: 2}, lost: 1, fails: true},
		"a fallback era":          {slot: types.Slot{Epoch: 1, Era: 1, View: 1}, lost: 1, fails: true},
		"one while signing twice": {slot: types.Slot{Epoch: 1, View: 11}, doubleSign: always, lost: 1},
		"two while signing twice": {slot: types.Slot{Epoch: 1, View: 12}, doubleSign: always, lost: 2, fails: true},
	} {
		var got blockGaps
		got.take(&types.Words{Slot: parent}, &types.Words{Slot: c.slot, Height: 5}, timeSpan{}, c.doubleSign)
		if got.lost != c.lost || (got.firstLoss == 5) != c.fails {
			t.Errorf("%s: got %+v", name, got)
		}
	}
}
