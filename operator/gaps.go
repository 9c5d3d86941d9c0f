package operator

import (
	"cmp"
	"slices"
	"sync"

	"github.com/espresso-avs/espresso/core/types"
)

// maxGaps limits the number of gaps that are tracked. If there are more, the two closest ones are joined. A gap can
// therefore include blocks that have been indexed.
const maxGaps = 64

// gap is a range of heights, including both ends, that the indexer has skipped.
type gap struct{ from, to types.Height }

// gapSet holds the skipped heights that may still have to be indexed. It is safe for concurrent use.
type gapSet struct {
	mu   sync.Mutex
	list []gap // In ascending order.
}

// add adds a gap that is above all others.
func (s *gapSet) add(g gap) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if last := len(s.list) - 1; last >= 0 && s.list[last].to+1 == g.from {
		s.list[last].to = g.to
		return
	}
	s.list = limitGaps(append(s.list, g))
}

// cover adds the heights of a gap that can overlap or precede the others.
func (s *gapSet) cover(g gap) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.list = slices.DeleteFunc(s.list, func(old gap) bool {
		touches := old.from <= g.to+1 && g.from <= old.to+1
		if touches {
			g = gap{min(g.from, old.from), max(g.to, old.to)}
		}
		return touches
	})
	s.list = append(s.list, g)
	slices.SortFunc(s.list, func(a, b gap) int { return cmp.Compare(a.from, b.from) })
	s.list = limitGaps(s.list)
}

// since returns the lowest height in a gap that is at least h, and the number of such heights.
func (s *gapSet) since(h types.Height) (lowest types.Height, heights uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, g := range slices.Backward(s.list) {
		if g.to >= h {
			lowest = max(g.from, h)
			heights += uint64(g.to-lowest) + 1
		}
	}
	return lowest, heights
}

// remove removes a range of heights, including both ends.
func (s *gapSet) remove(from, to types.Height) {
	s.mu.Lock()
	defer s.mu.Unlock()
	var left []gap
	for _, g := range s.list {
		if g.from < from {
			left = append(left, gap{g.from, min(g.to, from-1)})
		}
		if g.to > to {
			left = append(left, gap{max(g.from, to+1), g.to})
		}
	}
	s.list = limitGaps(left)
}

// limitGaps joins the two closest gaps if there is one too many.
func limitGaps(list []gap) []gap {
	if len(list) <= maxGaps {
		return list
	}
	closest := 1
	for i := 2; i < len(list); i++ {
		if list[i].from-list[i-1].to < list[closest].from-list[closest-1].to {
			closest = i
		}
	}
	list[closest-1].to = list[closest].to
	return slices.Delete(list, closest, closest+1)
}

// last returns the highest height in a gap that is at most h, or 0 if there is none.
func (s *gapSet) last(h types.Height) types.Height {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, g := range slices.Backward(s.list) {
		if g.from <= h {
			return min(g.to, h)
		}
	}
	return 0
}

// size returns the number of heights in the gaps.
func (s *gapSet) size() uint64 {
	_, heights := s.since(0)
	return heights
}

// encode writes the gaps, and reports whether there are any.
func (s *gapSet) encode(w *types.Writer) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, g := range s.list {
		w.U64(uint64(g.from))
		w.U64(uint64(g.to))
	}
	return len(s.list) > 0
}

// decode adds the gaps that make up the rest of r.
func (s *gapSet) decode(r *types.Reader) {
	for previous := types.Height(0); r.Len() > 0 && r.Err() == nil; {
		g := gap{types.Height(r.U64()), types.Height(r.U64())}
		if g.from <= previous || g.to < g.from {
			r.Fail("the gap from height %d to %d is out of order", g.from, g.to)
			return
		}
		s.add(g)
		previous = g.to
	}
}
