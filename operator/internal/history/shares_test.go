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

func (offlineHubs) FetchFromHub(context.Context, types.Epoch, types.OperatorIndex, []byte, int) ([]byte, error) {
	return nil, errors.New("connection refused")
}

// The leaf has the shares of all blocks except the second.
func TestCheckSharesLeavesAnUnavailableShareToRepairAndContinues(t *testing.T) {
	w := epochstest.NewGenesis(t, 5)
	com := w.Tables[0].WithTerms(committee.Terms{Dialable: types.SetOf(types.NewBitmap(0, 1, 2, 3))})
	tables, disk := epochs.NewTables(com.Operator(4), w.Params, com), storetest.New(t)
	data, err := availability.New(availability.Config{Topology: offlineHubs{tables}}, store.Unsynced{Store: disk}, nil)
	if err != nil {
		t.Fatal(err)
	}
	err = data.Open(0, com.Weights(), tables.Membership(0))
	var blocks []store.Decided
	tree, parent := types.EmptyTree(), types.Hash{}
	for h := range types.Height(5) {
		b := &types.Block{Words: types.Words{Height: h, Parent: parent, Header: types.Header{Flags: types.FlagHubs,
			Payload: types.Hash{1, byte(h)}, PayloadSize: 5}}}
		parent = b.Hash()
		tree = tree.Append(parent)
		if blocks = append(blocks, store.Decided{Block: b, Hash: parent, Tree: tree}); h != 2 {
			err = errors.Join(err, disk.PutShare(0, b.Header.Payload, []byte("share")))
		}
	}
	if err := errors.Join(err, disk.Decide(blocks, nil, types.QC{})); err != nil {
		t.Fatal(err)
	}
	k, checked := NewKeeper(Config{Retain: store.Retention{L1Blocks: 50}, Disk: disk, Data: data, Tables: tables}),
		checkedShares{}
	synctest.Test(t, func(t *testing.T) { // The attempts use up the first step's time.
		err = errors.Join(k.checkShares(t.Context(), &checked), k.checkShares(t.Context(), &checked))
	})
	if err != nil || checked != (checkedShares{1, 5}) {
		t.Fatalf("checked %v: %v", checked, err)
	}
	if r, err := disk.NextRepair(nil); err != nil || r == nil || r.Block.Height != 2 {
		t.Errorf("the queued repair is %+v: %v", r, err)
	}
}
