// Package renewal holds the rules for a resume that gives old stake tables a recent L1 block.
//
// A halted chain gets no new stake table, and the light client only accepts a resume with a recent L1 block. That block
// restarts the validity of the two tables, although their stake may have left. A node therefore only signs such a
// statement with its operator's approval. docs/services/checkpoints.md describes the procedure.
package renewal

import (
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
)

const (
	// HistoryBlocks is the age of the oldest L1 block that the light client accepts in a resume (L1History.REACH).
	HistoryBlocks = 8191
	// maxStride is the most L1 blocks between two candidates for a renewed statement, which is 3.4 hours on mainnet.
	maxStride = 1024
)

// IsNeeded reports whether a table that was read at an L1 block is of no use for a resume at the L1 block now, because
// the table has expired or its block is about to leave Ethereum's history. window is the slashable window.
func IsNeeded(window, readAt, now uint64) bool {
	return now > readAt+min(window/2, HistoryBlocks-maxStride)
}

// L1Block returns the L1 block that a renewed statement names. It is rounded, so that independent nodes choose the same
// one. It is also at least rootLag blocks old, because the light client rejects a later epoch root with an older block.
func L1Block(window, rootLag, finalized uint64) uint64 {
	newest := finalized - min(finalized, rootLag)
	return newest - newest%stride(window)
}

func stride(window uint64) uint64 { return min(max(window/16, 1), maxStride) }

// CanRenew reports whether nodes can have named an L1 block in order to renew a table that was read at readAt.
func CanRenew(window, rootLag, readAt, named uint64) bool {
	latest := named + rootLag + stride(window) - 1 // The last finalized block at which nodes choose named.
	return named > readAt && L1Block(window, rootLag, latest) == named && IsNeeded(window, readAt, latest)
}

// Planner is a node that has the fixed stake tables of coming epochs. An operator needs the next one for an approval.
type Planner interface {
	PlannedCommittee(types.Epoch) (*committee.Committee, error)
}

// Unbacked returns the weight in an old table that its operators no longer have in the current one. A replaced key has
// no backing, because its signatures are not evidence.
func Unbacked(old, current *committee.Committee) (missing types.Weight) {
	for _, m := range old.Members() {
		missing += m.Weight
		if i, ok := current.Index(m.Operator); ok && current.Member(i).Key.Hash() == m.Key.Hash() {
			missing -= min(m.Weight, current.Member(i).Weight)
		}
	}
	return missing
}
