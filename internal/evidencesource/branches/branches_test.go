package branches_test

import (
	"context"
	"errors"
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/avs/operatorapi"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/evidencesource/branches"
)

// lastHeight ends epoch 0.
const lastHeight = 3

// node has the blocks of one branch in ascending order. Operators 0 and 1 sign both branches.
type node struct {
	honest   types.OperatorIndex // The third signer of the branch's certificates.
	blocks   []*types.Block
	decided  types.Height
	pruned   types.Height // The lowest height that the node serves.
	handOver *types.HandOverMsg
}

// branch returns a node that has blocks in these views, and has committed the second to last. All branches share the
// block of view 1. Blocks after lastHeight are closing blocks.
func branch(honest types.OperatorIndex, views ...types.View) *node {
	n := &node{honest: honest, blocks: []*types.Block{{}, {Words: types.Words{Slot: types.Slot{View: 1}, Height: 1}}}}
	for _, view := range views {
		parent := n.blocks[len(n.blocks)-1]
		b := &types.Block{Cert: n.certify(parent), Words: types.Words{Slot: types.Slot{View: view},
			Height: min(parent.Height+1, lastHeight), Parent: parent.Hash(), Justify: parent.Slot,
			Header: types.Header{Proposer: honest}}}
		if view > parent.Slot.View+1 {
			b.TC = &types.TC{View: view - 1,
				Groups: []types.TCGroup{{High: parent.Slot.Rank(), Signers: b.Cert.Signers}}}
		}
		n.blocks = append(n.blocks, b)
	}
	child := n.blocks[len(n.blocks)-1]
	if n.decided = n.blocks[len(n.blocks)-2].Height; n.decided == lastHeight {
		n.handOver = &types.HandOverMsg{Into: 1, HandOver: types.HandOver{First: child.Cert, Second: n.certify(child)}}
	}
	return n
}

func (n *node) certify(b *types.Block) types.QC {
	return types.QC{Slot: b.Slot, Block: b.Hash(), Justify: b.Justify.Rank(), Signers: types.NewBitmap(0, 1, n.honest)}
}

func (n *node) tip() branches.Tip {
	tip := branches.Tip{Node: n, Height: n.decided}
	if child := n.blocks[len(n.blocks)-1]; n.handOver == nil {
		tip.Commit = &types.Checkpoint{Child: child.Words, Parent: n.blocks[n.decided].Words, Cert: n.certify(child)}
	}
	return tip
}

// withoutTCs returns a node that has fetched this node's blocks from an offender.
func (n *node) withoutTCs() *node {
	victim := *n
	victim.blocks = nil
	for _, b := range n.blocks {
		victim.blocks = append(victim.blocks, &types.Block{Words: b.Words, Cert: b.Cert})
	}
	return &victim
}

func (*node) String() string { return "node" }

func (n *node) Block(_ context.Context, h types.Height) (*types.Block, error) {
	switch {
	case h < n.pruned:
		return nil, operatorapi.ErrPruned
	case h > n.decided:
		return nil, errors.New("not decided")
	}
	return n.blocks[h], nil
}

func (*node) Final(context.Context, types.Height) (*types.Checkpoint, error) {
	return nil, operatorapi.ErrNothing
}

func (n *node) Certificates(_ context.Context, h types.Height, committed types.Slot) ([]types.Message, error) {
	blocks := slices.DeleteFunc(slices.Clone(n.blocks), func(b *types.Block) bool { return b.Height != h })
	if h != lastHeight {
		return branches.Select(blocks, nil, committed), nil
	}
	return branches.Select(blocks, n.handOver, committed), nil
}

func TestForkFindsCertificatesThatNoDecidedBlockHas(t *testing.T) {
	for name, c := range map[string]struct{ low, high *node }{
		"QC of a tip":           {branch(2, 2, 3), branch(3, 3, 4)},
		"QC of a last block":    {branch(2, 3, 4), branch(3, 2, 4, 6, 7)},
		"TC of a block":         {branch(2, 2, 3), branch(3, 4, 5)},
		"TC of a closing block": {branch(2, 5, 6), branch(3, 2, 3, 7, 9, 10)},
		"two handovers":         {branch(2, 2, 3, 5, 6), branch(3, 3, 4, 8, 10, 11)},
	} {
		t.Run(name, func(t *testing.T) {
			a, b := c.low.withoutTCs(), c.high.withoutTCs()
			for _, pair := range [][2]*node{{a, b}, {b, a}} {
				height, err := branches.Diverge(t.Context(), pair[0].tip(), pair[1].tip())
				if height != 2 || err != nil {
					t.Fatalf("the chains diverge at height %d: %v", height, err)
				}
				fork, err := branches.Locate(t.Context(), height, pair[0].tip(), pair[1].tip())
				if err != nil || offenders(fork.Certificates).Count() > 0 {
					t.Fatalf("want decided blocks without evidence: %v", err)
				}
				for _, voter := range []*node{c.low, c.high} {
					list, err := fork.Request(t.Context(), voter)
					if fork.Certificates = append(fork.Certificates, list...); err != nil {
						t.Fatal(err)
					}
				}
				if got := offenders(fork.Certificates); !slices.Equal(got, types.NewBitmap(0, 1)) {
					t.Errorf("found the offenders %v", slices.Collect(got.All()))
				}
			}
		})
	}
}

func TestDivergeSkipsPrunedBlocks(t *testing.T) {
	a, b := branch(2, 2, 3, 4), branch(3, 2, 3, 4)
	b.pruned = lastHeight
	if height, err := branches.Diverge(t.Context(), a.tip(), b.tip()); height != lastHeight || err != nil {
		t.Errorf("the chains diverge at height %d: %v", height, err)
	}
	if height, err := branches.Diverge(t.Context(), a.tip(), branch(2, 2, 3).tip()); height != 0 || err != nil {
		t.Errorf("a chain diverges from its prefix at height %d: %v", height, err)
	}
}

// Offenders can stall an epoch's end for any number of views, which must not make the response too large to read.
func TestSelectReturnsFewCertificatesOfManyBlocks(t *testing.T) {
	var blocks []*types.Block
	for i := range types.OperatorIndex(100) {
		blocks = append(blocks, branch(2+i, 2, 3, 4).blocks[2:]...)
		blocks = append(blocks, branch(2+i, 4+types.View(i)).blocks[2:]...)
	}
	if got := branches.Select(blocks, nil, types.Slot{View: 2}); len(got) != 5 {
		t.Errorf("%d certificates, want two QCs for each of two views, and one TC", len(got))
	}
}
