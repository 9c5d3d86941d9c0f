package indexer

import (
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/progress"
	"github.com/espresso-avs/espresso/operator/proposer"
	"github.com/espresso-avs/espresso/operator/store"
	"github.com/espresso-avs/espresso/operator/store/storetest"
)

// syncingNode follows a chain whose block h is proposed at second h.
type syncingNode struct {
	*Indexer
	t      *testing.T
	tree   types.Tree
	parent types.Hash
	next   types.Height
}

func second(s int64) time.Time { return time.Unix(s, 0) }

func (n *syncingNode) must(err error) {
	n.t.Helper()
	if err != nil {
		n.t.Fatal(err)
	}
}

// open creates a new indexer on a store.
func (n *syncingNode) open(disk *store.Store) {
	var err error
	n.Indexer, err = New(disk, nil, nil, nil, proposer.NewPool(mempool.Limits{}, nil),
		func(types.Hash, []types.Hash) error { return nil }, progress.New(time.Now), store.Retention{}, zerolog.Nop())
	n.must(err)
	n.progress.Restore(0, 0, n.position.height, 0, 0)
}

func (n *syncingNode) restart(at int64, holds bool) {
	n.open(n.disk)
	n.must(n.NoteStart(second(at), holds))
}

// decide stores the blocks up to a height.
func (n *syncingNode) decide(tip types.Height) {
	var blocks []store.Decided
	for ; n.next <= tip; n.next++ {
		b := &types.Block{Words: types.Words{Height: n.next, Parent: n.parent,
			Header: types.Header{TimestampMs: uint64(n.next) * 1000}}}
		n.parent = b.Hash()
		n.tree = n.tree.Append(n.parent)
		blocks = append(blocks, store.Decided{Block: b, Hash: n.parent, Tree: n.tree})
	}
	n.must(n.disk.Decide(blocks, nil, types.QC{}))
}

// catchUp stores the blocks up to a height, and indexes those that the indexer does not skip.
func (n *syncingNode) catchUp(tip types.Height) {
	for n.decide(tip); n.progress.IndexedHeight() < tip; {
		n.must(errors.Join(n.skipToWindow(), n.indexNext(n.t.Context())))
	}
}

// In each case, the node returns at second 2000. The duplicate window then starts at height 1745.
func TestIndexerOnlySkipsBlocksWithoutHeldTransactions(t *testing.T) {
	join := func(n *syncingNode) { // The node has a peer from second 1000 to 1010, but verifies no block.
		n.restart(1000, false)
		n.must(n.notePresent(second(1010)))
	}
	aroundJoin := []Gap{{1, 939}, {1011 + SettleBlocks, 1744}}
	for name, c := range map[string]struct {
		before func(*syncingNode)
		want   []Gap
	}{
		"restart without batches":       {func(n *syncingNode) { join(n); n.restart(2000, false) }, []Gap{{1, 1744}}},
		"restart during the first sync": {func(n *syncingNode) { join(n); n.restart(2000, true) }, aroundJoin},
		"restart without a peer in between": {func(n *syncingNode) {
			join(n)
			n.restart(1500, true)
			n.restart(2000, true)
		}, aroundJoin},
		"disconnection during the first sync": {func(n *syncingNode) {
			n.restart(1000, false)
			n.must(n.noteDisconnected(second(1010), true))
			n.absence.Store(&absence{second(2000), n.absence.Load().held})
		}, aroundJoin},
		"second restart before the first batches have settled": {func(n *syncingNode) {
			join(n)
			n.restart(1200, true)
			n.must(n.notePresent(second(1210)))
			n.restart(2000, true)
		}, []Gap{{1, 939}, {1211 + SettleBlocks, 1744}}},
		"restart after a clock that was ahead": {func(n *syncingNode) {
			n.restart(9000, false)
			n.catchUp(300)
			n.restart(2000, true)
		}, nil},
		"disconnection after a clock that was ahead": {func(n *syncingNode) {
			n.restart(9000, false)
			n.catchUp(300)
			n.must(n.noteDisconnected(second(300), true))
			n.absence.Store(&absence{second(2000), n.absence.Load().held})
		}, []Gap{{301 + SettleBlocks, 1744}}},
		"restart at the tip, or after an upgrade from 0.4.0": {func(n *syncingNode) {
			n.catchUp(300)
			n.restart(2000, true)
		}, []Gap{{301 + SettleBlocks, 1744}}},
	} {
		t.Run(name, func(t *testing.T) {
			n := &syncingNode{t: t, tree: types.EmptyTree()}
			n.open(storetest.New(t))
			n.decide(0)
			c.before(n)
			if n.catchUp(2000); !slices.Equal(n.gaps.List(), c.want) {
				t.Errorf("skipped %v, want %v", n.gaps.List(), c.want)
			}
		})
	}
}
