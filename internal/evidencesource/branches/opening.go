package branches

import (
	"context"
	"math"
	"math/rand/v2"
	"slices"

	"github.com/espresso-avs/espresso/core/types"
)

// The opening of an epoch proves the previous epoch's last block, but it is not a commit, and need not contradict any
// certificate. Its honest signers have stored the commit, which is the handover for that block.

// FetchHandOver returns a node's handover for the last block of an epoch, or nil if it has none for that block.
func FetchHandOver(ctx context.Context, from Node, last *types.Words) *Commit {
	list, _ := from.Certificates(ctx, last.Height, types.Slot{}) // Full nodes and older releases lack the route.
	for _, m := range list {
		h, ok := m.(*types.HandOverMsg)
		if ok && h.HandOver.Last == *last && h.HandOver.First.Slot.Epoch == last.Slot.Epoch {
			return &Commit{Height: last.Height, Slot: h.HandOver.First.Slot, Proof: []types.Message{h}}
		}
	}
	return nil
}

// Distinct returns the different results of FetchHandOver. The caller must try all of them, because a dishonest node
// can serve the certificates of a lane that lost. The order is random, so that such a node cannot always be first.
func Distinct(handOvers []*Commit) (out []*Commit) {
	seen := map[types.Hash]bool{}
	for _, i := range rand.Perm(len(handOvers)) {
		if c := handOvers[i]; c != nil {
			if id := types.Keccak(types.EncodeMessage(c.Proof[0])); !seen[id] {
				seen[id], out = true, append(out, c)
			}
		}
	}
	return out
}

// Behind returns the commits to pass to LocateHidden for an opening, until one of them yields a fork. These are the
// handovers for its parent, and then three searches that can succeed without a handover.
func Behind(opening *types.Checkpoint, handOvers []*Commit) []*Commit {
	last, first := &opening.Parent, &opening.Child
	return slices.Concat(handOvers, []*Commit{
		// If the handover ranks above the other branch's commit, a voter has the block that passes that commit.
		{Height: last.Height, Slot: types.Slot{Epoch: last.Slot.Epoch, Era: math.MaxUint64}},
		// The other branch may have a QC in the slot of the last block, or in that of the opening.
		{Height: last.Height, Slot: last.Slot},
		{Height: first.Height, Slot: first.Slot, Proof: []types.Message{&types.QCMsg{QC: opening.Cert}}},
	})
}

// LastOf returns a node's highest block of an epoch. The block at the height low must be in that epoch.
func (t Tip) LastOf(ctx context.Context, epoch types.Epoch, low types.Height) (*types.Block, error) {
	next, err := t.firstFrom(ctx, low, types.Rank{Epoch: epoch + 1})
	if err != nil {
		return nil, err
	}
	return t.block(ctx, next-1)
}
