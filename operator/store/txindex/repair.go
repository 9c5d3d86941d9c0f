package txindex

import (
	"cmp"
	"slices"

	"github.com/espresso-avs/espresso/core/types"
)

// Range is the first and the last height of a segment.
type Range struct{ From, To types.Height }

// Ranges returns the heights that the segments cover, ordered by their first height. Ranges may overlap.
func (in *Index) Ranges() []Range {
	in.mu.RLock()
	defer in.mu.RUnlock()
	out := make([]Range, len(in.segments))
	for i, s := range in.segments {
		out[i] = Range{s.from, s.to}
	}
	slices.SortFunc(out, func(a, b Range) int { return cmp.Compare(a.From, b.From) })
	return out
}

// Reset empties the index and removes its files.
func (in *Index) Reset() error {
	in.change.Lock()
	defer in.change.Unlock()
	in.mu.Lock()
	defer in.mu.Unlock()
	old := in.segments
	in.segments = nil
	in.recent.clear()
	return in.files.remove(old...)
}

// Verify reads about limit bytes of the segments, starting with page number from, counted over all segments. It returns
// the page to continue with, which is 0 after the last one, or ErrDamaged.
func (in *Index) Verify(from, limit int) (next int, err error) {
	in.mu.RLock()
	defer in.mu.RUnlock()
	buf, first := new(pageBuffer), 0
	for _, s := range in.segments {
		for ; from < first+len(s.pages); from++ {
			if _, err := s.findInPage(nil, 0, from-first, buf); err != nil {
				return 0, err
			}
			if limit -= len(buf); limit <= 0 {
				return from + 1, nil
			}
		}
		first += len(s.pages)
	}
	return 0, nil
}
