package proposer

import (
	"context"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/mempool/batch"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/batches"
	"github.com/espresso-avs/espresso/operator/epochs"
	"github.com/espresso-avs/espresso/operator/epochs/epochstest"
	"github.com/espresso-avs/espresso/operator/store"
	"github.com/espresso-avs/espresso/operator/store/storetest"
)

// cancellingPeers ends a context when a batch is requested.
type cancellingPeers context.CancelFunc

func (c cancellingPeers) Ask(context.Context, batches.Kind, types.Epoch, types.OperatorIndex, []byte) ([]byte, error) {
	c()
	return nil, batches.ErrNotHere
}

// A node that catches up would otherwise spend half a view timeout on each block, before it requests the payload.
func TestRebuildPayloadOnlyFetchesTheBatchesOfNewBlocks(t *testing.T) {
	com, err := committee.New(0, types.Hash{}, epochstest.Members(t, 4))
	if err != nil {
		t.Fatal(err)
	}
	disk, tree, parent := storetest.New(t), types.EmptyTree(), types.Hash{}
	for h := range types.Height(batchesLast + 2) {
		b := &types.Block{Words: types.Words{Height: h, Parent: parent}}
		parent = b.Hash()
		tree = tree.Append(parent)
		if err := disk.Decide([]store.Decided{{Block: b, Hash: parent, Tree: tree}}, nil, types.QC{}); err != nil {
			t.Fatal(err)
		}
	}
	for h, want := range map[types.Height]bool{1: false, disk.Tip().Height: true} {
		ctx, cancel := context.WithCancel(t.Context())
		self := com.Member(1).Operator
		exchange, err := batches.New(batches.Config{Self: self, Dir: t.TempDir(), Network: cancellingPeers(cancel),
			Committees: epochs.NewTables(self, types.DefaultParams(), com)}, com.N())
		if err != nil {
			t.Fatal(err)
		}
		b := &types.Block{Words: types.Words{Height: h}}
		exchange.NoteReferences(b.Hash(), []batch.Ref{{Digest: types.Hash{1}}})
		p := &Proposer{cfg: Config{ViewTimeout: time.Minute, Disk: disk, Batches: exchange}}
		if p.RebuildPayload(ctx, b); (ctx.Err() != nil) != want {
			t.Errorf("the batch of height %d was requested: %t", h, !want)
		}
		cancel()
	}
}
