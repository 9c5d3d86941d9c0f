package operator

import (
	"context"
	"errors"
	"fmt"
	"os"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	gethtypes "github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/operator/internal/operatortest"
)

var errEndpointOffline = errors.New("the endpoint is offline")

// unreliableL1 is an Ethereum endpoint that can go offline. Unless it is an archive, it retains the state of 128
// blocks, of which 64 are not final yet.
type unreliableL1 struct {
	*operatortest.ChangingL1
	archive   bool
	finalized atomic.Uint64
	offline   atomic.Bool
}

func (l *unreliableL1) Watch(ctx context.Context) <-chan types.L1Ref {
	out := make(chan types.L1Ref)
	go func() {
		defer close(out)
		for wait := time.Duration(0); clock.Sleep(ctx, wait) == nil; wait = l.Every {
			if l.offline.Load() {
				continue
			}
			select {
			case <-ctx.Done():
			case out <- l.Ref(l.finalized.Load()):
			}
		}
	}()
	return out
}

func (l *unreliableL1) Header(ctx context.Context, hash types.Hash) (*gethtypes.Header, error) {
	if l.offline.Load() {
		return nil, errEndpointOffline
	}
	return l.ChangingL1.Header(ctx, hash)
}

func (l *unreliableL1) Table(ctx context.Context, at types.L1Ref) ([]committee.Member, []string, error) {
	switch {
	case l.offline.Load():
		return nil, nil, errEndpointOffline
	case !l.archive && at.Number+64 < l.finalized.Load():
		return nil, nil, errors.New("historical state is not available")
	}
	return l.ChangingL1.Table(ctx, at)
}

// outage is a failure of all Ethereum endpoints.
type outage struct {
	protocol types.Protocol
	from     types.Height  // the endpoints fail when the first vote for a block of this height is signed
	length   time.Duration // the outage's duration on Ethereum's clock
	restart  bool          // all nodes stop during the outage, and start again when it ends
	archive  bool
}

func (o outage) String() string {
	return fmt.Sprintf("protocol=%d,from=%d,length=%v,restart=%t,archive=%t",
		o.protocol, o.from, o.length, o.restart, o.archive)
}

// allOutages returns every combination of the outage's parameters, beginning at each of an epoch's last 8 heights.
func allOutages() (all []outage) {
	for _, protocol := range []types.Protocol{types.ProtocolSuspension, types.ProtocolLatest} {
		for from := types.Height(types.MinEpochBlocks - 7); from <= types.MinEpochBlocks; from++ {
			for _, length := range []time.Duration{20 * time.Minute, 2 * time.Hour, 48 * time.Hour} {
				for bits := range 4 {
					all = append(all, outage{protocol, from, length, bits&1 != 0, bits&2 != 0})
				}
			}
		}
	}
	return all
}

// TestChainContinuesAfterEthereumOutage runs four complete nodes. By default it runs a few outages. With
// L1_OUTAGES=all, it runs all 192.
func TestChainContinuesAfterEthereumOutage(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	outages := []outage{
		{types.ProtocolLatest, 10, 20 * time.Minute, false, false},
		{types.ProtocolSuspension, 9, 20 * time.Minute, false, false},
		{types.ProtocolSuspension, 11, 2 * time.Hour, true, true},
		{types.ProtocolLatest, 16, 48 * time.Hour, true, false},
	}
	if os.Getenv("L1_OUTAGES") == "all" {
		outages = allOutages()
	}
	for _, o := range outages {
		t.Run(o.String(), func(t *testing.T) {
			t.Parallel()
			runCluster(t, 4, nil, o.run)
		})
	}
}

func (o outage) run(t *testing.T, w *cluster) {
	l1 := o.prepare(w)
	w.runAll()
	params := &w.start.Params
	// Nodes save the operator set of the block that is final at their start, and a root that names it needs no L1.
	w.await(0, 2)
	l1.finalized.Add(1)
	w.eventually("the outage begins", l1.offline.Load)

	// The outage lasts until it has affected the block that needs a stake table from L1 (the epoch root). The nodes
	// then either wait in the leaderless fallback mode, or have passed that block.
	root := params.Root(0)
	if o.from > root {
		root = params.Root(1)
	}
	w.eventually("the outage reaches a root", func() bool {
		height := w.nodes[0].disk.Tip().Height
		if o.protocol >= types.ProtocolKeptTable {
			return height >= root
		}
		return height+3 >= params.Root(params.EpochOf(height)) && !w.status(0).Rank.Era.Steady()
	})
	for i := range w.nodes {
		if o.restart {
			w.stop(i)
		}
	}
	l1.finalized.Add(uint64(o.length / (12 * time.Second)))
	l1.offline.Store(false)
	for i := range w.nodes {
		if o.restart {
			w.run(i)
		}
	}

	// After the outage, the chain must order a transaction, and must read a later epoch's stake table from L1.
	w.awaitTransaction(0, w.submit(0, 1, "after the outage"))
	for epoch := params.EpochOf(root); ; epoch++ {
		w.await(0, params.Root(epoch))
		b, err := w.nodes[0].disk.BlockAt(params.Root(epoch))
		if err != nil || epoch > params.EpochOf(root)+4 {
			t.Fatalf("no new stake table by epoch %d (error: %v)", epoch, err)
		}
		if b.Header.L1.Number == l1.finalized.Load() && !b.Header.NextTable.IsZero() {
			return
		}
	}
}

// prepare gives four nodes that have not started an endpoint which goes offline at the outage's height.
func (o outage) prepare(w *cluster) *unreliableL1 {
	params := types.DefaultParams()
	params.EpochBlocks, params.BeaconSteps = types.MinEpochBlocks, 2_000
	w.start.Protocol = o.protocol
	w.setGenesis(params, 4)
	l1 := &unreliableL1{ChangingL1: newChangingL1(w, w.members), archive: o.archive}
	l1.finalized.Store(100)
	w.l1, w.quiet = l1, true

	// Views can be skipped, so a block's height is derived from the parent certificate that each vote names.
	var began atomic.Bool
	heights := newVotedHeights()
	w.signed = func(_ int, s types.Statement) {
		if v, ok := s.(types.Vote); ok && heights.add(v) >= o.from && !began.Swap(true) {
			l1.offline.Store(true)
		}
	}
	return l1
}

// votedHeights derives the heights of the first epoch's blocks from the votes for them.
type votedHeights struct {
	mu     sync.Mutex // guards byRank
	byRank map[types.Rank]types.Height
}

func newVotedHeights() *votedHeights { return &votedHeights{byRank: map[types.Rank]types.Height{}} }

// add returns the height of the block that v votes for.
func (h *votedHeights) add(v types.Vote) types.Height {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.byRank[v.Slot.Rank()] = h.byRank[v.Justify] + 1
	return h.byRank[v.Slot.Rank()]
}
