package committee_test

import (
	"testing"

	"github.com/espresso-avs/espresso/core/types"
)

// For any distribution of stake, the subtrees are disjoint and contain every operator except the root.
func TestTreeContainsEveryOperatorOnce(t *testing.T) {
	whale := make([]types.Weight, 40)
	for i := range whale {
		whale[i] = 1
	}
	whale[7] = 1_000_000
	for name, weights := range map[string][]types.Weight{"one": {5}, "two": {1, 1}, "sixteen": make([]types.Weight, 16),
		"hundred": make([]types.Weight, 100), "whale": whale} {
		for i := range weights {
			weights[i] = max(weights[i], 1)
		}
		c, _ := table(t, weights...)
		for view := range types.View(20) {
			s := types.Slot{View: view}
			root := c.Leader(types.Slot{View: view + 1})
			tree := c.Tree(s, root)
			var seen types.Bitmap
			for i := range c.N() {
				below, up := tree.Below(types.OperatorIndex(i)), tree.Up(types.OperatorIndex(i))
				if seen.Intersects(below) || tree.Gathers(types.OperatorIndex(i)) != (below != nil) || below != nil &&
					up != root {
					t.Fatalf("%s, view %d: operator %d sends to %d and gathers %v", name, view, i, up, below)
				}
				if below == nil && up != root && !tree.Below(up).Has(types.OperatorIndex(i)) {
					t.Fatalf("%s, view %d: %d does not gather the vote of %d", name, view, up, i)
				}
				seen = seen.Or(below)
			}
			if n := seen.Count(); seen.Has(root) || n != c.N()-1 && n != 0 {
				t.Fatalf("%s, view %d: the subtrees hold %d of %d", name, view, n, c.N())
			}
		}
	}
}
