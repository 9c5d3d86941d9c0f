package indexer

import (
	"cmp"
	"slices"
	"sync"

	"github.com/espresso-avs/espresso/core/types"
)

// maxGaps limits the number of gaps that are tracked. If there are more, the two closest ones are joined. A gap can
// therefore include blocks that have been indexed.
const maxGaps = 64

// Gap is a range of heights, including both ends, that the indexer has skipped.
type Gap struct{ From, To types.Height }

// GapSet holds the skipped heights that may still have to be indexed. It is safe for concurrent use.
type GapSet struct {
	mu   sync.Mutex
	list []Gap // In ascending order.
}

// Add adds a gap that is above all others.
func (s *GapSet) Add(g Gap) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if last := len(s.list) - 1; last >= 0 && s.list[last].To+1 == g.From {
		s.list[last].To = g.To
		return
	}
	s.list = limitGaps(append(s.list, g))
}

// cover adds the heights of a gap that can overlap or precede the others.
func (s *GapSet) cover(g Gap) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.list = slices.DeleteFunc(s.list, func(old Gap) bool {
		touches := old.From <= g.To+1 && g.From <= old.To+1
		if touches {
			g = Gap{min(g.From, old.From), max(g.To, old.To)}
		}
		return touches
	})
	s.list = append(s.list, g)
	slices.SortFunc(s.list, func(a, b Gap) int { return cmp.Compare(a.From, b.From) })
	s.list = limitGaps(s.list)
}

// Since returns the lowest height in a gap that is at least h, and the number of such heights.
func (s *GapSet) Since(h types.Height) (lowest types.Height, heights uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, g := range slices.Backward(s.list) {
		if g.To >= h {
			lowest = max(g.From, h)
			heights += uint64(g.To-lowest) + 1
		}
	}
	return lowest, heights
}

// Remove removes a range of heights, including both ends.
func (s *GapSet) Remove(from, to types.Height) {
	s.mu.Lock()
	defer s.mu.Unlock()
	var left []Gap
	for _, g := range s.list {
		if g.From < from {
			left = append(left, Gap{g.From, min(g.To, from-1)})
		}
		if g.To > to {
			left = append(left, Gap{max(g.From, to+1), g.To})
		}
	}
	s.list = limitGaps(left)
}

// limitGaps joins the two closest gaps if there is one too many.
func limitGaps(list []Gap) []Gap {
	if len(list) <= maxGaps {
		return list
	}
	closest := 1
	for i := 2; i < len(list); i++ {
		if list[i].From-list[i-1].To < list[closest].From-list[closest-1].To {
			closest = i
		}
	}
	list[closest-1].To = list[closest].To
	return slices.Delete(list, closest, closest+1)
}

// Last returns the highest height in a gap that is at most h, or 0 if there is none.
func (s *GapSet) Last(h types.Height) types.Height {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, g := range slices.Backward(s.list) {
		if g.From <= h {
			return min(g.To, h)
		}
	}
	return 0
}

// List returns the gaps in ascending order.
func (s *GapSet) List() []Gap {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.list)
}

// Size returns the number of heights in the gaps.
func (s *GapSet) Size() uint64 {
	_, heights := s.Since(0)
	return heights
}

// Encode writes the gaps, and reports whether there are any.
func (s *GapSet) Encode(w *types.Writer) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, g := range s.list {
		w.U64(uint64(g.From))
		w.U64(uint64(g.To))
	}
	return len(s.list) > 0
}

// Decode adds the gaps that make up the rest of r.
func (s *GapSet) Decode(r *types.Reader) {
	for previous := types.Height(0); r.Len() > 0 && r.Err() == nil; {
		g := Gap{types.Height(r.U64()), types.Height(r.U64())}
		if g.From <= previous || g.To < g.From {
			r.Fail("the gap from height %d to %d is out of order", g.From, g.To)
			return
		}
		s.Add(g)
		previous = g.To
	}
}
