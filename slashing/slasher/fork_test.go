package slasher_test

import (
	"context"
	"errors"
	"testing"

	"github.com/ethereum/go-ethereum"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/ethclient"

	"github.com/espresso-avs/espresso/avs/operatorapi"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/slashing/cases"
	"github.com/espresso-avs/espresso/slashing/evidence"
)

// branchSource is an honest operator that follows one branch of a fork.
type branchSource struct {
	name   string
	blocks []*types.Block
	tip    types.QC     // The certificate of the last block.
	first  types.Height // The operator has pruned the blocks before this height.
}

func (b *branchSource) String() string { return b.name }

func (b *branchSource) Evidence(context.Context) ([]*evidence.Evidence, error) { return nil, nil }

func (b *branchSource) Follow(ctx context.Context, _ func(*evidence.Evidence) error) error {
	<-ctx.Done()
	return ctx.Err()
}

func (b *branchSource) Latest(ctx context.Context) (c *types.Checkpoint, err error) {
	for h := len(b.blocks) - 2; h > 0 && c == nil; h-- {
		c, err = b.Final(ctx, types.Height(h))
	}
	return c, err
}

func (b *branchSource) Block(_ context.Context, h types.Height) (*types.Block, error) {
	if int(h) >= len(b.blocks)-1 { // The last block is not decided.
		return nil, errors.New("not decided")
	}
	if h < b.first {
		return nil, operatorapi.ErrPruned
	}
	return b.blocks[h], nil
}

// Final returns the first checkpoint at or above a height.
func (b *branchSource) Final(ctx context.Context, h types.Height) (*types.Checkpoint, error) {
	if int(h) > len(b.blocks)-2 {
		return nil, errors.New("not final")
	}
	parent, child := b.blocks[h], b.blocks[h+1]
	if child.Slot.View != parent.Slot.View+1 && child.Slot.Epoch == parent.Slot.Epoch {
		return b.Final(ctx, h+1)
	}
	cert := b.tip
	if int(h)+2 < len(b.blocks) {
		cert = b.blocks[h+2].Cert
	}
	return &types.Checkpoint{Parent: parent.Words, Child: child.Words, Cert: cert}, nil
}

func (b *branchSource) Path(_ context.Context, h, anchor types.Height) ([]types.Hash, error) {
	return types.TreeProof(b.hashes()[:anchor], uint64(h)), nil
}

func (b *branchSource) hashes() (out []types.Hash) {
	for _, x := range b.blocks {
		out = append(out, x.Hash())
	}
	return out
}

// extend appends a block for a view, certified by these signers.
func (f *slasherFixture) extend(b *branchSource, view types.View, mark uint64, signers ...types.OperatorIndex) {
	f.t.Helper()
	f.extendAt(b, types.Slot{View: view}, mark, signers...)
}

func (f *slasherFixture) extendAt(b *branchSource, slot types.Slot, mark uint64, signers ...types.OperatorIndex) {
	f.t.Helper()
	parent := b.blocks[len(b.blocks)-1]
	tree := types.EmptyTree()
	for _, h := range b.hashes() {
		tree = tree.Append(h)
	}
	x := &types.Block{Words: types.Words{
		Slot: slot, Height: parent.Height + 1, Parent: parent.Hash(), Justify: parent.Slot,
		Header: types.Header{TimestampMs: parent.Header.TimestampMs + mark, Payload: types.Hash{1},
			L1: parent.Header.L1, TreeRoot: tree.Root()},
	}, Cert: b.tip}
	if slot.Epoch != parent.Slot.Epoch {
		x.Justify, x.Cert = types.HandOverSlot(slot.Epoch), types.HandOverQC(slot.Epoch, x.Parent)
	}
	b.blocks = append(b.blocks, x)
	b.tip = f.certificate(types.Vote{Slot: x.Slot, Block: x.Hash(), Justify: x.Justify.Rank()}, signers...)
}

// pruned is an Ethereum node that has pruned its logs and returns empty lists, so the slasher must learn the outcome of
// a slash from the contract's state.
type pruned struct{ *ethclient.Client }

func (pruned) FilterLogs(context.Context, ethereum.FilterQuery) ([]gethtypes.Log, error) {
	return nil, nil
}

// Four of ten operators fork the chain, and the slasher polls one honest operator on each branch. Every operator that
// signed on both branches loses its entire allocation, even one that first reported a smaller offense of its own. The
// branches have their checkpoints at different heights, so one conflicting block is only final through a later one.
func forkSlashesEntireAllocation(t *testing.T, w *slasherFixture) {
	common := []types.OperatorIndex{0, 1, 2, 3, 4, 5, 6, 7, 8, 9}
	one := &branchSource{name: "one", blocks: []*types.Block{w.Start.Block}}
	for view := types.View(1); view <= 3; view++ {
		w.extend(one, view, 1, common...)
	}
	other := &branchSource{name: "other", blocks: append([]*types.Block(nil), one.blocks...), tip: one.tip}
	for i, view := range []types.View{4, 5, 7, 8, 10, 11} {
		w.extend(one, view, 1, 0, 1, 2, 6, 7, 8, 9)
		w.extend(other, []types.View{4, 6, 7, 9, 10, 12}[i], 2, 3, 4, 5, 6, 7, 8, 9)
	}
	other.first = 4 // The search for the start of the fork must not stop at pruned blocks.
	w.l1 = pruned{w.L1.Client()}
	defer func() { w.l1 = nil }()
	w.open(withoutReward, one, other)
	defer w.kill()
	small := w.offer(w.votesIn(0, 6, 99)) // This operator has not been slashed for this offense in epoch 0 yet.
	w.until(6, func() bool { return w.state(small) == cases.Final })
	ctx, stop := contextUntil(t)
	done := make(chan error, 1)
	go func() { done <- w.s.Run(ctx) }()
	for w.magnitude(6) > 0 && ctx.Err() == nil {
		w.Mine(t, 1)
	}
	finished := func() bool {
		for _, c := range w.stored.Cases() {
			if c.Operator == (types.Address{}) && c.State == cases.Final {
				return true
			}
		}
		return false
	}
	for !finished() && ctx.Err() == nil {
		w.Mine(t, 1)
	}
	stop()
	if err := <-done; err != nil {
		t.Fatal(err)
	}
	if n := w.mostOperators.Load(); n != 4 {
		t.Errorf("the dearest transaction had the budget of %d slashes, want 4: with expensive gas it would wait", n)
	}
	for i := range types.OperatorIndex(10) {
		guilty := i >= 6
		if left := w.magnitude(i); guilty != (left == 0) {
			t.Errorf("operator %d has %d left", i, left)
		}
	}
}
