package hotshot

import "github.com/espresso-avs/espresso/core/types"

// Untimed makes a Byzantine machine that proposes on top of the genesis block without a TC, votes for anything, and
// never commits.
func Untimed(r *Rules, cfg Config) {
	r.justify = func(rec *Record, s types.Slot) (types.QC, *types.TC, bool) {
		_, _, ok := justify(rec, s)
		return types.HandOverQC(0, cfg.Genesis.Hash()), nil, ok
	}
	r.justified = func(*types.Block) bool { return true }
	r.commits = func(b, child types.Slot) bool { return false }
}
