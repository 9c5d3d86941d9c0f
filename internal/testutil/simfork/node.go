package simfork

import (
	"context"
	"errors"
	"fmt"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/evidencesource/branches"
	"github.com/espresso-avs/espresso/operator/store"
)

// history is what an honest replica has stored and signed.
type history struct {
	effects []hotshot.Effect
	voted   map[types.Hash]bool
}

// node serves a replica's history from a real store, as an operator's API does. It assumes that the offenders have
// withheld all that they can. The store only has the blocks that the replica has voted for, has decided or has
// stopped at, and a steady block only has its TC in the first case.
type node struct {
	name     string
	params   types.Params
	disk     *store.Store
	voted    map[types.Hash]bool
	commit   *types.Checkpoint // The latest commit.
	conflict *branches.Commit  // The commit that has stopped the replica, or nil.
}

func (n *node) apply(effect hotshot.Effect) error {
	switch e := effect.(type) {
	case hotshot.Store:
		if n.voted[e.Hash] {
			return n.disk.PutBlocks(e.Block)
		}
	case hotshot.Persist:
		if h := e.Record.HandOver; h != nil {
			return n.disk.PutHandOver(h)
		}
	case hotshot.Decide:
		return n.decide(e)
	case branches.Halt:
		return n.halt(e)
	}
	return nil
}

func (n *node) halt(e branches.Halt) (err error) {
	conflict, blocks := branches.ConflictOf(e)
	n.conflict, err = conflict.Commit()
	for _, b := range blocks {
		err = errors.Join(err, n.disk.PutBlocks(n.received(b)))
	}
	return err
}

// received returns the copy of a block that the offenders would have sent.
func (n *node) received(full *types.Block) *types.Block {
	b := *full
	if !n.voted[b.Hash()] && b.Slot.Era.Steady() {
		b.TC = nil
	}
	return &b
}

func (n *node) decide(e hotshot.Decide) error {
	var blocks []store.Decided
	for _, d := range e.Blocks {
		if d.Block.Height > n.tip().Height { // A replica decides blocks again after a crash.
			blocks = append(blocks, store.Decided{Block: n.received(d.Block), Hash: d.Hash, Tree: d.Tree})
		}
	}
	switch {
	case len(blocks) == 0:
	case e.Child != nil:
		n.commit = &types.Checkpoint{Child: e.Child.Words, Parent: blocks[len(blocks)-1].Block.Words, Cert: e.Cert}
	case e.Fallback != nil:
		n.commit = e.Fallback
	}
	return n.disk.Decide(blocks, e.Child, e.Cert)
}

func (n *node) tip() branches.Tip {
	t := branches.Tip{Node: n, Commit: n.commit}
	if stored := n.disk.Tip(); stored != nil {
		t.Height = stored.Height
	}
	return t
}

// String implements branches.Node.
func (n *node) String() string { return n.name }

// Block implements branches.Node.
func (n *node) Block(_ context.Context, h types.Height) (*types.Block, error) {
	return n.disk.BlockAt(h)
}

// Final implements branches.Node.
func (n *node) Final(_ context.Context, height types.Height) (*types.Checkpoint, error) {
	for h := height; h <= n.tip().Height; h++ {
		if c, err := n.disk.Checkpoint(h); !errors.Is(err, store.ErrNotFound) {
			return c, err
		}
	}
	return nil, fmt.Errorf("checkpoint from height %d: %w", height, store.ErrNotFound)
}

// Certificates implements branches.Node.
func (n *node) Certificates(_ context.Context, h types.Height, committed types.Slot) ([]types.Message, error) {
	blocks, err := n.disk.BlocksAt(h)
	var handOver *types.HandOverMsg
	if e := n.params.EpochOf(h); h == n.params.Last(e) {
		handOver, _ = n.disk.HandOver(e + 1) // The epoch may not have ended.
	}
	return branches.Select(blocks, handOver, committed), err
}
