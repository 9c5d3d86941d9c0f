package epochs

import (
	"maps"
	"testing"

	"github.com/espresso-avs/espresso/core/types"
)

// A change on Ethereum takes effect with the first stake table that includes it.
func TestEpochsLeftCountsUntilTableHasChange(t *testing.T) {
	out, in := tableEntry{}, tableEntry{true, types.Hash{1}, 32}
	more, other := tableEntry{true, types.Hash{1}, 64}, tableEntry{true, types.Hash{2}, 64}
	for name, c := range map[string]struct {
		used    tableEntry
		planned []tableEntry
		wanted  tableEntry
		left    map[Change]int
	}{
		"nothing changed":            {in, []tableEntry{in, in}, in, nil},
		"never there":                {out, []tableEntry{out}, out, nil},
		"joins with the next epoch":  {out, []tableEntry{in}, in, map[Change]int{"joins": 1}},
		"joins, and no table has it": {out, []tableEntry{out, out}, in, map[Change]int{"joins": 3}},
		"leaves after the next":      {in, []tableEntry{in, out}, out, map[Change]int{"leaves": 2}},
		"has just left":              {in, []tableEntry{in}, out, map[Change]int{"leaves": 2}},
		"another key, and more stake, which comes first": {in, []tableEntry{more, other}, other,
			map[Change]int{"key": 2, "stake": 1}},
	} {
		if got := epochsLeft(c.used, c.planned, c.wanted); !maps.Equal(got, c.left) {
			t.Errorf("%s: %v, want %v", name, got, c.left)
		}
	}
}
