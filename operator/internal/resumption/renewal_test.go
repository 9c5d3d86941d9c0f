package resumption

import (
	"context"
	"errors"
	"testing"

	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/eth/renewal"
	"github.com/espresso-avs/espresso/operator/api/apitest"
	"github.com/espresso-avs/espresso/operator/store"
	"github.com/espresso-avs/espresso/operator/store/storetest"
)

// lightClientAt is an L1 whose light client has this height.
type lightClientAt types.Height

func (lightClientAt) Number(_ context.Context, number uint64) (types.L1Ref, error) {
	return types.L1Ref{Number: number}, nil
}

func (h lightClientAt) LatestAnchor(context.Context) (*registry.Anchor, error) {
	anchor := new(registry.Anchor)
	anchor.Height = types.Height(h)
	return anchor, nil
}

// The services would report the renewal of a recent table as a false table.
func TestRenewerWaitsUntilBothTablesAreOld(t *testing.T) {
	const window, readAt, now = 100_800, 20_000_000, 20_060_000
	r := &tableRenewer{file: renewal.File(t.TempDir()), window: window, l1: lightClientAt(3),
		params: types.Params{EpochBlocks: 16, RootLag: 72}}
	r.finalized = func() *types.L1Ref { return &types.L1Ref{Number: now} }
	s := types.Resume{Height: 1, Table: types.Hash{1}, NextTable: types.Hash{2}, L1: types.L1Ref{Number: readAt}}
	if err := renewal.NewApproval(window, now, s.Table, s.NextTable).Save(r.file); err != nil {
		t.Fatal(err)
	}
	for nextReadAt, want := range map[uint64]bool{readAt: true, now - 7200: true, now - 5000: false, now: false} {
		got, err := r.renew(t.Context(), s, nextReadAt)
		accepted := renewal.CanRenew(window, r.params.RootLag, nextReadAt, got.L1.Number)
		if err != nil || (got != s) != want || accepted != want {
			t.Errorf("next table from L1 block %d: named block %d (%v), which the services accept: %t", nextReadAt,
				got.L1.Number, err, accepted)
		}
	}
}

// Operators that have left may have posted a block whose last QC no remaining node has seen.
func TestRenewalNamesAPostedBlockThatTheNodeHasNotDecided(t *testing.T) {
	disk, err := store.Open(t.TempDir(), store.SmallOptions())
	if err != nil {
		t.Fatal(err)
	}
	defer disk.Close()
	genesis := types.Genesis(types.GenesisParams{})
	posted := *genesis
	posted.Height, posted.Parent, posted.Header.TreeRoot = 1, genesis.Hash(), types.Hash{7}
	decided := store.Decided{Block: genesis, Hash: genesis.Hash(), Tree: types.Tree{}.Append(genesis.Hash())}
	if err := errors.Join(disk.Decide([]store.Decided{decided}, nil, types.QC{}), disk.PutBlocks(&posted)); err != nil {
		t.Fatal(err)
	}
	r := New(Config{Disk: disk})
	got, err := r.withBlock(t.Context(), types.Resume{Height: 1, Block: posted.Hash()})
	if err != nil || got.Block != posted.Hash() || got.TreeRoot != posted.Header.TreeRoot {
		t.Errorf("got %+v (%v), want the posted block", got, err)
	}
	if b := r.PostedBlock(1); b == nil || b.Hash() != posted.Hash() || r.PostedBlock(2) != nil {
		t.Errorf("PostedBlock(1) = %v, want the posted block, and none at another height", b)
	}
	if got, err := r.withBlock(t.Context(), types.Resume{Height: 1}); err == nil {
		t.Errorf("got %+v for a block that is neither decided nor posted", got)
	}
}

// postedL1 is an L1 whose light client has this block.
type postedL1 struct {
	lightClientAt
	block *types.Block
}

func (l postedL1) LatestAnchor(context.Context) (*registry.Anchor, error) {
	return &registry.Anchor{Finality: registry.Finality{Height: l.block.Height, Block: l.block.Hash()}}, nil
}

// haltedNode returns the service of a node that has decided a chain long ago. Its only peer may be nil.
func haltedNode(t *testing.T, decided []*types.Block, posted *types.Block, peer *Service) *Service {
	disk, tree := storetest.New(t), types.EmptyTree()
	plan := func(e types.Epoch) hotshot.Plan {
		return hotshot.Plan{Epoch: e, Table: types.Hash{1, byte(e)}, L1: types.L1Ref{Number: uint64(e)},
			Protocol: types.ProtocolBase}
	}
	for _, b := range decided {
		e := b.Slot.Epoch
		tree = tree.Append(b.Hash())
		d := store.Decided{Block: b, Hash: b.Hash(), Tree: tree,
			Agenda: hotshot.EncodeAgenda(hotshot.Agenda{Now: plan(e), Next: plan(e + 1), After: plan(e + 2)})}
		if err := disk.Decide([]store.Decided{d}, nil, types.QC{}); err != nil {
			t.Fatal(err)
		}
	}
	return New(Config{Params: types.Params{EpochBlocks: 16, RootLag: 72}, Window: 100_800, Disk: disk,
		ApprovalFile: renewal.File(t.TempDir()), L1: postedL1{block: posted},
		Finalized: func() *types.L1Ref { return &types.L1Ref{Number: 60_000} },
		FetchBlock: func(_ context.Context, hash types.Hash) (b *types.Block) {
			if peer != nil {
				b, _ = peer.cfg.Disk.Block(hash)
			}
			return b
		}})
}

// approvedStatement approves the tables that a node names, as `approve-resume` does, and returns its next statement.
func approvedStatement(t *testing.T, r *Service) (types.Resume, error) {
	s, err := r.Statement(t.Context())
	if err != nil {
		return s, err
	}
	if s.L1.Number != uint64(s.Epoch) {
		t.Errorf("the tables were renewed without an approval: %+v", s)
	}
	if err := renewal.NewApproval(r.cfg.Window, 60_000, s.Table, s.NextTable).Save(r.cfg.ApprovalFile); err != nil {
		t.Fatal(err)
	}
	return r.Statement(t.Context())
}

// Only one node has received the light client's block. The third node only reaches the second.
func TestRenewalNeedsOnlyOneNodeWithThePostedBlock(t *testing.T) {
	blocks := apitest.LongChain(t, 1, "").Blocks
	for tip, posted := range map[int]int{5: 7, 14: 16, 16: 17, 17: 19} {
		peer := haltedNode(t, blocks[:posted+1], blocks[posted], nil)
		want, err := approvedStatement(t, peer)
		if err != nil || want.Block != blocks[posted].Hash() || want.L1.Number < 50_000 {
			t.Fatalf("block %d: %+v, %v", posted, want, err)
		}
		for range 2 {
			peer = haltedNode(t, blocks[:tip+1], blocks[posted], peer)
			if got, err := approvedStatement(t, peer); err != nil || got != want {
				t.Errorf("tip %d: got %+v (%v), want %+v", tip, got, err, want)
			}
		}
		alone := haltedNode(t, blocks[:tip+1], blocks[posted], nil)
		if _, err := approvedStatement(t, alone); !errors.Is(err, store.ErrNotFound) {
			t.Errorf("tip %d without a peer: %v", tip, err)
		}
	}
}
