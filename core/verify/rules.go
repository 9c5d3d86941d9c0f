package verify

import "github.com/espresso-avs/espresso/core/types"

// ruleset holds checks that the mutation tests replace with broken versions (export_test.go). Production code always
// uses defaultRules.
type ruleset struct {
	countsTwice func(seen, signers types.Bitmap) bool
	hasRank     func(q *types.QC, high types.Rank) bool
}

var defaultRules = ruleset{countsTwice: countsTwice, hasRank: hasRank}

// countsTwice reports whether a timeout certificate lists a signer again under another high QC rank.
func countsTwice(seen, signers types.Bitmap) bool { return seen.Intersects(signers) }

// hasRank reports whether q proves the rank that a timeout reports.
func hasRank(q *types.QC, high types.Rank) bool { return q.Rank() == high }
