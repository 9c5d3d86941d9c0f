package indexer

import (
	"context"
	"encoding/hex"
	"errors"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/simdisk"
	"github.com/espresso-avs/espresso/operator/progress"
	"github.com/espresso-avs/espresso/operator/proposer"
	"github.com/espresso-avs/espresso/operator/store"
	"github.com/espresso-avs/espresso/operator/store/storetest"
)

// syncingNode follows a chain that starts at second 0. It runs in virtual time, and always holds transactions when it
// loses its peers.
type syncingNode struct {
	*Indexer
	t         *testing.T
	genesis   time.Time    // The virtual time of second 0.
	stepMs    uint64       // The time between two blocks.
	ahead     atomic.Int64 // The seconds by which the node's clock is ahead.
	connected atomic.Bool
	crash     func()
	tree      types.Tree
	parent    types.Hash
	next      types.Height
}

// runSyncingNode runs a test with a stopped node whose store has only the genesis block. Block h is from second h.
func runSyncingNode(t *testing.T, test func(*syncingNode)) {
	simdisk.SkipSyncs()
	synctest.Test(t, func(t *testing.T) {
		n := &syncingNode{t: t, genesis: time.Now(), stepMs: 1000, crash: func() {}, tree: types.EmptyTree()}
		n.open(storetest.New(t))
		defer func() { n.crash() }()
		n.decide(0)
		test(n)
	})
}

func (n *syncingNode) now() time.Time { return time.Unix(n.ahead.Load(), 0).Add(time.Since(n.genesis)) }

// offset returns what the network would report, which is 0 without a peer.
func (n *syncingNode) offset() time.Duration {
	if !n.connected.Load() {
		return 0
	}
	return time.Duration(n.ahead.Load()) * time.Second
}

// waitUntil returns after the poll at a second.
func (n *syncingNode) waitUntil(second int64) {
	time.Sleep(time.Until(n.genesis.Add(time.Duration(second) * time.Second)))
	synctest.Wait()
}

// connect gives the node a peer from one second to another.
func (n *syncingNode) connect(from, to int64) {
	n.waitUntil(from)
	n.connected.Store(true)
	n.waitUntil(to)
}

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

// restart stops the node now, and starts it without a peer at a second.
func (n *syncingNode) restart(at int64, holds bool) {
	n.crash()
	n.connected.Store(false)
	n.waitUntil(at)
	n.open(n.disk)
	n.must(n.NoteStart(n.now(), holds))
	ctx, cancel := context.WithCancel(n.t.Context())
	done := make(chan error)
	go func() { done <- n.WatchAbsence(ctx, n.now, n.offset, n.connected.Load, func() bool { return true }) }()
	n.crash = func() {
		cancel()
		if err := <-done; !errors.Is(err, context.Canceled) {
			n.t.Error(err)
		}
		n.crash = func() {}
	}
}

// join starts the node at second 1000. It has a peer until second 1010, but verifies no block.
func (n *syncingNode) join() {
	n.restart(1000, false)
	n.connect(1000, 1010)
}

// decide stores the blocks up to a height.
func (n *syncingNode) decide(tip types.Height) {
	var blocks []store.Decided
	for ; n.next <= tip; n.next++ {
		b := &types.Block{Words: types.Words{Height: n.next, Parent: n.parent,
			Header: types.Header{TimestampMs: uint64(n.next) * n.stepMs}}}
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

// skipCase is the history of a node up to second 2000, and the heights that it must then skip. If the node returns at
// that second, the duplicate window starts at height 1745.
type skipCase struct {
	before func(*syncingNode)
	want   []Gap
}

func runSkipCases(t *testing.T, cases map[string]skipCase) {
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			runSyncingNode(t, func(n *syncingNode) {
				c.before(n)
				if n.catchUp(2000); !slices.Equal(n.gaps.List(), c.want) {
					n.t.Errorf("skipped %v, want %v", n.gaps.List(), c.want)
				}
			})
		})
	}
}

// aroundJoin are the heights that cannot contain a transaction that a node received during join.
var aroundJoin = []Gap{{1, 939}, {1011 + SettleBlocks, 1744}}

func TestIndexerOnlySkipsBlocksWithoutHeldTransactions(t *testing.T) {
	runSkipCases(t, map[string]skipCase{
		"restart without batches":       {func(n *syncingNode) { n.join(); n.restart(2000, false) }, []Gap{{1, 1744}}},
		"restart during the first sync": {func(n *syncingNode) { n.join(); n.restart(2000, true) }, aroundJoin},
		"disconnection during the first sync": {func(n *syncingNode) {
			n.join()
			n.connected.Store(false)
			n.waitUntil(2000)
		}, []Gap{{1, 939}, {1012 + SettleBlocks, 1744}}},
		"second restart before the first batches have settled": {func(n *syncingNode) {
			n.join()
			n.restart(1200, true)
			n.connect(1200, 1210)
			n.restart(2000, true)
		}, []Gap{{1, 939}, {1211 + SettleBlocks, 1744}}},
		"more restarts than the record has periods": {func(n *syncingNode) {
			for at := range int64(20) {
				n.restart(200+61*at, true)
			}
			n.restart(2000, true)
		}, []Gap{{1361 + SettleBlocks, 1744}}},
		"restart at the tip, or after an upgrade from 0.4.0": {func(n *syncingNode) {
			n.catchUp(300)
			n.restart(2000, true)
		}, []Gap{{301 + SettleBlocks, 1744}}},
	})
}

// In each case, the node gets a peer at second 1400, exchanges batches, and crashes before its next poll.
func TestIndexerKeepsBlocksFromACrashRightAfterConnecting(t *testing.T) {
	crash := func(n *syncingNode) { n.connect(1400, 1400); n.restart(2000, true) }
	afterCrash := Gap{1401 + SettleBlocks, 1744}
	runSkipCases(t, map[string]skipCase{
		"first peer": {func(n *syncingNode) { n.restart(1000, false); crash(n) }, []Gap{{1, 1339}, afterCrash}},
		"after a restart": {func(n *syncingNode) { n.join(); n.restart(1400, true); crash(n) },
			[]Gap{{1, 939}, {1011 + SettleBlocks, 1339}, afterCrash}},
		"after a disconnection": {func(n *syncingNode) {
			n.restart(1000, false)
			n.connect(1000, 1009)
			n.connected.Store(false)
			crash(n)
		}, []Gap{{1, 939}, {1011 + SettleBlocks, 1339}, afterCrash}},
	})
}

// The handshake accepts a clock that is up to 90 seconds off.
func TestIndexerKeepsBlocksDespiteAWrongClock(t *testing.T) {
	joinWith := func(n *syncingNode, ahead int64) { n.ahead.Store(ahead); n.join() }
	runSkipCases(t, map[string]skipCase{
		"ahead during a long sync": {func(n *syncingNode) { joinWith(n, 85); n.waitUntil(2000) }, []Gap{{1, 939}}},
		"ahead before a restart": {func(n *syncingNode) { joinWith(n, 85); n.restart(2000, true) },
			[]Gap{{1, 939}, {1101 + SettleBlocks, 1744}}},
		"behind before a restart": {func(n *syncingNode) { joinWith(n, -85); n.restart(2000, true) },
			[]Gap{{1, 849}, {1011 + SettleBlocks, 1744}}},
		"corrected during a restart": {func(n *syncingNode) {
			n.ahead.Store(9000)
			n.restart(0, false)
			n.catchUp(300)
			n.ahead.Store(0)
			n.restart(2000, true)
		}, nil},
		"corrected before a disconnection": {func(n *syncingNode) {
			n.ahead.Store(9000)
			n.restart(0, false)
			n.connect(0, 299)
			n.catchUp(299)
			n.ahead.Store(0)
			n.connected.Store(false)
			n.waitUntil(2000)
		}, []Gap{{301 + SettleBlocks, 1744}}},
	})
}

// The node verifies all blocks before a poll has compared its clock with those of its peers.
func TestIndexerKeepsTheLastMinuteOfTheChain(t *testing.T) {
	runSyncingNode(t, func(n *syncingNode) {
		n.stepMs = 100
		n.ahead.Store(85)
		n.restart(100, false)
		if n.catchUp(1000); !slices.Equal(n.gaps.List(), []Gap{{1, 399}}) {
			n.t.Errorf("skipped %v, want the blocks before second 40", n.gaps.List())
		}
	})
}

func TestIndexerRarelyChangesThePresenceRecord(t *testing.T) {
	for _, connected := range []bool{false, true} {
		runSyncingNode(t, func(n *syncingNode) {
			n.restart(1000, false)
			n.connected.Store(connected)
			records := map[string]bool{}
			for second := int64(1001); second <= 1060; second++ {
				n.waitUntil(second)
				raw, err := n.disk.Meta(presencesKey)
				n.must(err)
				records[string(raw)] = true
				list, err := loadPresences(n.disk, n.now())
				if n.must(err); list[0].to.Before(n.now()) {
					n.t.Errorf("at second %d, the record ends at %d", second, list[0].to.Unix())
				}
			}
			if len(records) > 12 {
				n.t.Errorf("connected %t: %d records in a minute", connected, len(records))
			}
		})
	}
}

// Commit 5528df30 wrote this record during syncingNode.join.
func TestIndexerReadsReleasedPresence(t *testing.T) {
	runSkipCases(t, map[string]skipCase{"one period": {func(n *syncingNode) {
		record, err := hex.DecodeString("00000000000e57e000000000000f6950")
		n.must(errors.Join(err, n.disk.PutMeta("presence", record)))
		n.restart(2000, true)
	}, aroundJoin}})
}

// A peer that is just as far behind could otherwise pass the node a transaction from one of those blocks.
func TestIndexerDoesNotPromiseTheBlocksThatItWillSkip(t *testing.T) {
	runSyncingNode(t, func(n *syncingNode) {
		n.restart(1000, false)
		promised := n.StaysCompleteFrom()
		n.decide(1000)
		if n.must(n.skipToWindow()); n.Gaps().Size() == 0 || promised < n.CompleteFrom() {
			t.Errorf("the node promised the blocks from %d, and skipped %v", promised, n.Gaps().List())
		}
		if n.progress.NoteIndexed(1000, 0, 0); n.StaysCompleteFrom() != n.CompleteFrom() {
			t.Errorf("at the tip, the node only promises the blocks from %d", n.StaysCompleteFrom())
		}
	})
}
