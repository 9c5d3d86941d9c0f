package verify

import "github.com/espresso-avs/espresso/core/types"

// These constructors create verifiers that each lack one check, for the mutation tests.
var (
	OverlappingGroups = broken(func(r *ruleset) { r.countsTwice = func(_, _ types.Bitmap) bool { return false } })
	InventedRank      = broken(func(r *ruleset) { r.hasRank = func(*types.QC, types.Rank) bool { return true } })
)

// broken returns a constructor for verifiers that lack one check.
func broken(change func(*ruleset)) func(Config) *Verifier {
	return func(cfg Config) *Verifier {
		v := New(cfg)
		change(&v.rules)
		return v
	}
}
