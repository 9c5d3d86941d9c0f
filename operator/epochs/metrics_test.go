package epochs

import (
	"testing"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/store"
	"github.com/espresso-avs/espresso/operator/store/storetest"
)

func TestTableAgeFollowsTheNewestFixedTable(t *testing.T) {
	for fixedAt, want := range map[uint64]float64{0: 0.6, 1000: 0.6, 1250: 0.1, 1400: 0} {
		genesis := types.Genesis(types.GenesisParams{L1: types.L1Ref{Number: 1000}})
		a, hash := hotshot.GenesisAgenda(genesis), genesis.Hash()
		a.After.L1.Number = fixedAt
		e := &Epochs{window: 1000, disk: storetest.New(t),
			peerManager: &peerManager{finalized: types.L1Ref{Number: 1300}}}
		tip := store.Decided{Block: genesis, Hash: hash, Tree: types.EmptyTree().Append(hash),
			Agenda: hotshot.EncodeAgenda(a)}
		if err := e.disk.Decide([]store.Decided{tip}, nil, types.QC{}); err != nil {
			t.Fatal(err)
		}
		if got := e.tableAge(); got != want {
			t.Errorf("with a root at L1 block %d, the age is %v, want %v", fixedAt, got, want)
		}
	}
}
