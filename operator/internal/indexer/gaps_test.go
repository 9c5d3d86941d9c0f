package indexer

import (
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/store/storetest"
)

func TestGapSetStaysBoundedAndLosesNoHeight(t *testing.T) {
	var s GapSet
	s.Add(Gap{1, 1000})
	for h := types.Height(1000); h > 0; h-- {
		if h%5 != 0 {
			s.Remove(h, h)
		}
	}
	if len(s.list) != maxGaps {
		t.Errorf("%d gaps, want %d", len(s.list), maxGaps)
	}
	for h := types.Height(5); h <= 1000; h += 5 {
		if s.Last(h) != h {
			t.Errorf("height %d is no longer in a gap", h)
		}
	}
	if s.Remove(0, 999); s.Size() != 1 || s.Last(999) != 0 {
		t.Errorf("got %v, want only height 1000", s.list)
	}
}

func TestIndexPositionHidesGapsFromEarlierReleases(t *testing.T) {
	disk := storetest.New(t)
	x := &Indexer{disk: disk, gaps: &GapSet{}}
	for _, step := range []struct {
		change  func(*indexPosition)
		earlier types.Height
	}{
		{func(at *indexPosition) { at.height = 5 }, 5},
		{func(at *indexPosition) { x.gaps.Add(Gap{6, 90}); at.height = 100 }, 5},
		{func(at *indexPosition) { x.gaps.Remove(6, 90); at.bytes = 7 }, 100},
	} {
		if err := x.savePosition(step.change); err != nil {
			t.Fatal(err)
		}
		got := &Indexer{disk: disk, gaps: &GapSet{}}
		if err := got.loadPosition(); err != nil || got.position != x.position ||
			!slices.Equal(got.gaps.list, x.gaps.list) {
			t.Errorf("loaded %v and %v, want %v and %v: %v", got.position, got.gaps.list, x.position, x.gaps.list, err)
		}
		if at, _, err := readPosition(disk, indexPositionKey); err != nil || at.height != step.earlier {
			t.Errorf("an earlier release continues after height %d, want %d: %v", at.height, step.earlier, err)
		}
	}
}
