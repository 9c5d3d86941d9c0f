package branches

import (
	"context"
	"errors"
	"slices"

	"github.com/espresso-avs/espresso/core/types"
)

// hiddenBlocks is the number of heights that are searched on a branch that no node has decided. Such a branch is short,
// because its honest voters would decide it after two views in a row.
const hiddenBlocks = 32

// Commit is a block that a QC for its child has made final.
type Commit struct {
	Height types.Height
	Slot   types.Slot
	Proof  []types.Message
	// Rival is a commit on another branch, if one is known.
	Rival *Commit
}

// CommitOf returns the commit in a checkpoint.
func CommitOf(c *types.Checkpoint) *Commit {
	return &Commit{Height: c.Parent.Height, Slot: c.Parent.Slot, Proof: []types.Message{&types.QCMsg{QC: c.Cert}}}
}

// LocateHidden is like Locate for a commit whose branch no node serves. It does not check that the commit conflicts
// with the node's chain. If it does not, the certificates prove no offense.
func LocateHidden(ctx context.Context, hidden *Commit, t Tip) (Fork, error) {
	f := Fork{Epoch: hidden.Slot.Epoch, Certificates: slices.Clone(hidden.Proof)}
	low, high := hidden, hidden.Rival
	var errCommit, errPassing error
	if high == nil {
		high, errCommit = t.commitFrom(ctx, min(hidden.Height, t.Height), f.Epoch)
	}
	if high != nil {
		f.Certificates = append(f.Certificates, high.Proof...)
		if high.Slot.Rank().Less(low.Slot.Rank()) {
			low, high = high, low
		}
	}
	f.committed, f.heights = low.Slot, []types.Height{low.Height, low.Height + 1}
	if high == hidden || hidden.Rival != nil {
		// Only its voters know at which height an undecided branch passes the lower commit.
		for below := range min(hiddenBlocks, high.Height+1) {
			f.heights = append(f.heights, high.Height+1-below)
		}
	}
	if low == hidden {
		var passing types.Height
		if passing, errPassing = t.firstFrom(ctx, 1, low.Slot.Rank()); errPassing == nil {
			f.heights = append(f.heights, max(passing-1, 1), passing, passing+1)
		}
	}
	slices.Sort(f.heights)
	f.heights = slices.Compact(f.heights)
	return f, errors.Join(errCommit, errPassing, f.readDecided(ctx, t))
}
