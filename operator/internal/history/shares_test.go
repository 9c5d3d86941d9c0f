package history

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/availability"
	"github.com/espresso-avs/espresso/operator/epochs"
	"github.com/espresso-avs/espresso/operator/epochs/epochstest"
	"github.com/espresso-avs/espresso/operator/store"
	"github.com/espresso-avs/espresso/operator/store/storetest"
)

// offlineHubs is an availability.Topology in which every request fails.
type offlineHubs struct{ *epochs.Tables }

func (offlineHubs) Epoch() types.Epoch     { return 0 }
func (offlineHubs) Peers() []types.Address { return nil }

func (offlineHubs) DecidedWith(types.Epoch, types.Hash) (*types.Block, error) { return nil, nil }

func (offlineHubs) FetchFromHub(context.Context, types.Epoch, types.OperatorIndex, []byte, int) ([]byte, error) {
	return nil, errors.New("connection refused")
}

// leafWithoutShare is the keeper of an operator that was a leaf, and lacks its share of the block at height 2.
type leafWithoutShare struct {
	*Keeper
	t       *testing.T
	blocks  []store.Decided // The chain, which is not stored yet.
	omitted types.Height
	checked checkedShares
}

// newLeafWithoutShare creates a chain of five blocks, which have hubs up to the given height.
func newLeafWithoutShare(t *testing.T, lastWithHubs types.Height) *leafWithoutShare {
	w := epochstest.NewGenesis(t, 5)
	com := w.Tables[0].WithTerms(committee.Terms{Dialable: types.SetOf(types.NewBitmap(0, 1, 2, 3))})
	tables, disk := epochs.NewTables(com.Operator(4), w.Params, com), storetest.New(t)
	data, err := availability.New(availability.Config{Topology: offlineHubs{tables}}, store.Unsynced{Store: disk}, nil)
	l := &leafWithoutShare{t: t}
	l.must(err)
	l.must(data.Open(0, com.Weights(), tables.Membership(0)))
	l.Keeper = NewKeeper(Config{Retain: store.Retention{L1Blocks: 50}, Disk: disk, Data: data,
		IsLeaf:      func(types.Epoch, types.Era) bool { return true },
		LastOmitted: func() types.Height { return l.omitted }})
	tree, parent := types.EmptyTree(), types.Hash{}
	for h := range types.Height(5) {
		b := &types.Block{Words: types.Words{Height: h, Parent: parent, Header: types.Header{TreeRoot: tree.Root(),
			Payload: types.Hash{1, byte(h)}, PayloadSize: 5}}}
		if h <= lastWithHubs {
			b.Header.Flags = types.FlagHubs
		}
		parent = b.Hash()
		tree = tree.Append(parent)
		if l.blocks = append(l.blocks, store.Decided{Block: b, Hash: parent, Tree: tree}); h != 2 {
			l.must(disk.PutShare(0, b.Header.Payload, []byte("share")))
		}
	}
	return l
}

func (l *leafWithoutShare) must(err error) {
	if l.t.Helper(); err != nil {
		l.t.Fatal(err)
	}
}

// expectChecked runs two steps, because the attempts to fetch a share use up the time of the first.
func (l *leafWithoutShare) expectChecked(want checkedShares) {
	l.t.Helper()
	var err error
	synctest.Test(l.t, func(t *testing.T) {
		err = errors.Join(l.checkShares(t.Context(), &l.checked), l.checkShares(t.Context(), &l.checked))
	})
	if err != nil || l.checked != want {
		l.t.Fatalf("checked %v, want %v: %v", l.checked, want, err)
	}
}

func (l *leafWithoutShare) expectRepair() {
	l.t.Helper()
	if r, err := l.cfg.Disk.NextRepair(nil); err != nil || r == nil || r.Block == nil || r.Block.Height != 2 {
		l.t.Errorf("the queued repair is %+v: %v", r, err)
	}
}

func TestCheckSharesLeavesAnUnavailableShareToRepairAndContinues(t *testing.T) {
	l := newLeafWithoutShare(t, 4)
	l.must(l.cfg.Disk.Decide(l.blocks, nil, types.QC{}))
	l.expectChecked(checkedShares{1, 5})
	l.expectRepair()
}

// The node starts from a checkpoint at height 4, and then downloads the earlier blocks.
func TestCheckSharesCoversTheBlocksBeforeACheckpoint(t *testing.T) {
	for name, c := range map[string]struct {
		lastWithHubs types.Height
		atCheckpoint checkedShares
	}{
		"a leaf":        {4, checkedShares{4, 5}},
		"a former leaf": {2, checkedShares{}},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLeafWithoutShare(t, c.lastWithHubs)
			l.must(l.cfg.Disk.Begin(l.blocks[3].Tree, l.blocks[4:]))
			l.expectChecked(c.atCheckpoint)
			older := []*types.Block{l.blocks[1].Block, l.blocks[2].Block, l.blocks[3].Block}
			l.must(l.cfg.Disk.Prepend(l.blocks[0].Tree, older))
			l.omitted = c.lastWithHubs
			l.expectChecked(checkedShares{1, 5})
			l.expectRepair()
		})
	}
}
