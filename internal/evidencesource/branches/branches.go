// Package branches finds the height at which the chains of two nodes diverge, and the certificates that prove who
// caused the fork (docs/internals/protocol.md, section 8). It verifies nothing.
//
// Of two conflicting commits, take the one with the lower rank. The first block of the other branch that does not rank
// below it contradicts one of its two QCs. The decided chains do not always have these certificates: a block's QC is
// only in its child, closing blocks are never decided, and a block's hash does not cover its TC. However, every
// certified block has an honest voter, which has stored it with its certificates.
package branches

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/espresso-avs/espresso/avs/operatorapi"
	"github.com/espresso-avs/espresso/core/types"
)

// Node is the part of a node's API that the search needs.
type Node interface {
	// Block returns the decided block at a height.
	Block(ctx context.Context, height types.Height) (*types.Block, error)
	// Final returns a checkpoint for the block at a height, or for a later block.
	Final(ctx context.Context, height types.Height) (*types.Checkpoint, error)
	// Certificates returns the result of Select for the blocks that the node has stored at a height.
	Certificates(ctx context.Context, height types.Height, committed types.Slot) ([]types.Message, error)
	String() string
}

// Tip is the end of a node's decided chain.
type Tip struct {
	Node
	Height types.Height
	Commit *types.Checkpoint // The latest commit in a steady or a fallback era, or nil. A handover may be newer.
	// HandOver replaces the node's own commits if it is set. A full node has none for an epoch of fallback eras.
	HandOver *Commit
}

// Diverge returns the lowest height at which two nodes have decided different blocks, or 0 if they agree.
func Diverge(ctx context.Context, a, b Tip) (types.Height, error) {
	differ := func(h types.Height) (bool, error) {
		one, err := a.block(ctx, h)
		if err != nil {
			return false, err
		}
		other, err := b.block(ctx, h)
		return err == nil && one.Hash() != other.Hash(), err
	}
	top := min(a.Height, b.Height)
	if top == 0 {
		return 0, nil
	}
	if found, err := differ(top); !found {
		return 0, err
	}
	return search(1, top, func(h types.Height) (bool, error) {
		found, err := differ(h)
		if errors.Is(err, operatorapi.ErrPruned) {
			return false, nil // Only the blocks that both still have can be evidence.
		}
		return found, err
	})
}

// search returns the lowest height from low up to end at which a monotonic condition holds. It does not test end.
func search(low, end types.Height, holds func(types.Height) (bool, error)) (types.Height, error) {
	for low < end {
		middle := low + (end-low)/2
		found, err := holds(middle)
		if err != nil {
			return 0, err
		}
		if found {
			end = middle
		} else {
			low = middle + 1
		}
	}
	return low, nil
}

func (t Tip) block(ctx context.Context, h types.Height) (*types.Block, error) {
	b, err := t.Block(ctx, h)
	if err != nil {
		return nil, fmt.Errorf("block %d of %s: %w", h, t.Node, err)
	}
	return b, nil
}

// firstFrom returns the height of the first block from low upward that has at least the given rank. If the node has
// decided no such block, it returns the height above the tip.
func (t Tip) firstFrom(ctx context.Context, low types.Height, rank types.Rank) (types.Height, error) {
	return search(low, t.Height+1, func(h types.Height) (bool, error) {
		b, err := t.block(ctx, h)
		if errors.Is(err, operatorapi.ErrPruned) {
			return false, nil
		}
		return err == nil && !b.Slot.Rank().Less(rank), err
	})
}

// commitFrom returns a commit of the given epoch that makes the block at a height final.
func (t Tip) commitFrom(ctx context.Context, height types.Height, epoch types.Epoch) (*Commit, error) {
	if t.HandOver != nil {
		return t.HandOver, nil
	}
	first, _ := t.Final(ctx, height) // A fallback commit or a handover needs no checkpoint.
	for _, c := range []*types.Checkpoint{first, t.Commit} {
		if c != nil && !c.IsOpening() && c.Parent.Height >= height && c.Cert.Slot.Epoch == epoch {
			return CommitOf(c), nil
		}
	}
	next, err := t.firstFrom(ctx, height, types.Rank{Epoch: epoch + 1})
	if err != nil {
		return nil, err
	}
	list, err := t.Certificates(ctx, next-1, types.Slot{})
	if err != nil {
		return nil, fmt.Errorf("certificates of %s: %w", t.Node, err)
	}
	for _, m := range list {
		if h, ok := m.(*types.HandOverMsg); ok {
			return &Commit{Height: next - 1, Slot: h.HandOver.First.Slot, Proof: []types.Message{h}}, nil
		}
	}
	return nil, fmt.Errorf("%s has no proof that block %d is final", t.Node, height)
}

// Fork describes where the evidence of a fork is.
type Fork struct {
	Epoch        types.Epoch     // Both branches have the same stake table in this epoch.
	Certificates []types.Message // From the commits and the decided blocks of the two nodes.

	committed types.Slot     // The slot of the block that the lower commit makes final.
	heights   []types.Height // The heights of the blocks that have the needed certificates.
}

// Locate examines two chains that diverge at a height. It continues after an error, because the remaining certificates
// may be enough, and therefore returns a usable Fork together with any errors.
func Locate(ctx context.Context, height types.Height, a, b Tip) (Fork, error) {
	first, err := a.block(ctx, height)
	if err != nil {
		return Fork{}, err
	}
	f := Fork{Epoch: first.Slot.Epoch}
	low, errA := a.commitFrom(ctx, height, f.Epoch)
	high, errB := b.commitFrom(ctx, height, f.Epoch)
	if low == nil || high != nil && high.Slot.Rank().Less(low.Slot.Rank()) {
		low, high, a, b = high, low, b, a
	}
	if low == nil {
		return f, errors.Join(errA, errB)
	}
	f.committed, f.Certificates = low.Slot, low.Proof
	if high != nil {
		f.Certificates = append(f.Certificates, high.Proof...)
	}
	passing, err := b.firstFrom(ctx, height, low.Slot.Rank())
	// A QC is in the next block, which has the same height if it is a closing block.
	f.heights = []types.Height{low.Height, low.Height + 1}
	if err == nil {
		f.heights = append(f.heights, max(passing-1, height), passing, passing+1)
	}
	slices.Sort(f.heights)
	f.heights = slices.Compact(f.heights)
	return f, errors.Join(errA, errB, err, f.readDecided(ctx, a), f.readDecided(ctx, b))
}

// readDecided adds the certificates of a node's decided blocks, which full nodes and older releases also serve.
func (f *Fork) readDecided(ctx context.Context, t Tip) error {
	for _, h := range f.heights {
		if h > t.Height {
			break
		}
		b, err := t.block(ctx, h)
		if errors.Is(err, operatorapi.ErrPruned) {
			continue
		} else if err != nil {
			return err
		}
		if f.Certificates = append(f.Certificates, &types.QCMsg{QC: b.Cert}); b.TC != nil {
			f.Certificates = append(f.Certificates, &types.TCMsg{TC: *b.TC})
		}
	}
	return nil
}

// Request returns the certificates of the fork that a node has stored, whichever branch it follows. After an error, it
// returns those that it has received.
func (f *Fork) Request(ctx context.Context, from Node) (found []types.Message, err error) {
	for _, h := range f.heights {
		list, err := from.Certificates(ctx, h, f.committed)
		if err != nil {
			return found, fmt.Errorf("certificates of %s: %w", from, err)
		}
		for _, m := range list {
			// One TC is enough, and a dishonest node could fill the caller's memory with the groups of many.
			if !isTC(m) || !slices.ContainsFunc(found, isTC) {
				found = append(found, m)
			}
		}
	}
	return found, nil
}

func isTC(m types.Message) bool { return m.Kind() == types.KindTC }
