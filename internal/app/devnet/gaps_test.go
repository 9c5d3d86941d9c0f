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
		block.Header.TimestampMs = 1000 * second
		got.take(&parent, &block, join, doubleSign)
		parent = block
	}
	want := blockGaps{gap: 15 * time.Second, at: 2, joinGap: 15 * time.Second, doubleSignGap: 7 * time.Second}
	if got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
