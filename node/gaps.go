package node

import (
	"cmp"
	"slices"

	"github.com/espresso-avs/espresso/core/types"
)

// gap is a range of heights whose first and last blocks lack some data that the node should have. The blocks in between
// may be complete.
type gap struct {
	From     types.Height `json:"from"`
	Until    types.Height `json:"until"` // exclusive
	Payloads bool         `json:"payloads,omitempty"`
	// Except lists the namespaces that are stored although Payloads is set, in ascending order.
	Except []types.NamespaceID `json:"except,omitempty"`
	Blobs  bool                `json:"blobs,omitempty"`
}

// lacksAny reports whether any of the namespaces is missing, or any namespace at all if the list is empty.
func (g gap) lacksAny(namespaces []types.NamespaceID) bool {
	return g.Payloads && (len(namespaces) == 0 || slices.ContainsFunc(namespaces, func(ns types.NamespaceID) bool {
		return !slices.Contains(g.Except, ns)
	}))
}

func (g gap) lacksTheSame(other gap) bool {
	return g.Payloads == other.Payloads && g.Blobs == other.Blobs && slices.Equal(g.Except, other.Except)
}

// gaps is sorted by From, and gaps of different kinds can overlap. Its methods do not modify the receiver, so a copy
// can be read without a lock.
type gaps []gap

// with adds gaps. To keep the list short, it joins those of one kind that are less than batchBlocks apart.
func (list gaps) with(more ...gap) (joined gaps) {
	all := slices.Concat(list, more)
	slices.SortStableFunc(all, func(a, b gap) int { return cmp.Compare(a.From, b.From) })
	for _, g := range all {
		i := len(joined) - 1
		for i >= 0 && !g.lacksTheSame(joined[i]) {
			i--
		}
		if i >= 0 && g.From < joined[i].Until+batchBlocks {
			joined[i].Until = max(joined[i].Until, g.Until)
		} else {
			joined = append(joined, g)
		}
	}
	return joined
}

// without removes the heights [from, until).
func (list gaps) without(from, until types.Height) (left gaps) {
	for _, g := range list {
		before, after := g, g
		if before.Until = min(g.Until, from); before.From < before.Until {
			left = append(left, before)
		}
		if after.From = max(g.From, until); after.From < after.Until {
			left = append(left, after)
		}
	}
	slices.SortStableFunc(left, func(a, b gap) int { return cmp.Compare(a.From, b.From) })
	return left
}

// size returns the number of heights that are in any gap.
func (list gaps) size() (heights uint64) {
	end := types.Height(0)
	for _, g := range list {
		if g.Until > end {
			heights, end = heights+uint64(g.Until-max(g.From, end)), g.Until
		}
	}
	return heights
}

// end returns the height after the last gap that matches, or 0 if none does.
func (list gaps) end(matches func(gap) bool) (h types.Height) {
	for _, g := range list {
		if matches(g) {
			h = max(h, g.Until)
		}
	}
	return h
}
