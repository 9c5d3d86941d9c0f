package bridge

import (
	"errors"
	"testing"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/AllocationManager"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/internal/testutil/avstest"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// loseTwoAttesters makes account 1 queue the deallocation of its stake, and account 2 leave the operator set.
func (w *world) loseTwoAttesters() {
	d := w.Deployment
	manager, err := AllocationManager.NewAllocationManager(d.AllocationManager, w.L1.Client())
	ok(w.t, err)
	first, second := w.transactor(1), w.transactor(2)
	w.mined(manager.ModifyAllocations(first, first.From, []AllocationManager.IAllocationManagerTypesAllocateParams{{
		OperatorSet:   AllocationManager.OperatorSet{Avs: d.EspressoAVS},
		Strategies:    []common.Address{w.Strategy},
		NewMagnitudes: []uint64{0},
	}}))
	w.mined(manager.DeregisterFromOperatorSets(second, AllocationManager.IAllocationManagerTypesDeregisterParams{
		Operator: second.From, Avs: d.EspressoAVS, OperatorSetIds: []uint32{0}}))
}

func (w *world) addresses(accounts ...int) (out []common.Address) {
	for _, account := range accounts {
		out = append(out, w.L1.Account(account).Address)
	}
	return out
}

func TestStakeWeightedBridgeStopsAndRecoversIfAttestersLeave(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	chain := avstest.New(t, avstest.Options{Operators: 6})
	ok(t, chain.L1.Fast(true))
	w, released := newBridgeWorld(t, chain, stakeWeightedBridge(t), shortestDelay), newWorld(t, chain, true)

	w.loseTwoAttesters()
	for _, w := range []*world{w, released} {
		w.attestDirectly(5, w.node.root(5), 1, 2, 3, 4)
		if err := w.contract.checkQuorum(t.Context()); !errors.Is(err, errNoQuorum) || w.newestAccepted() != 0 {
			t.Fatalf("half of the weight still controls the bridge: %v", err)
		}
	}

	w.Mine(t, shortestDelay)
	ok(t, w.session(0).Recover(t.Context(), common.Address{}, Set{Attesters: w.addresses(3, 4, 5, 6)}))
	for _, account := range []int{1, 2} { // Their vetoes have no weight.
		ok(t, w.session(account).Veto(t.Context(), w.L1.Account(account).Address))
	}
	w.Mine(t, shortestDelay)
	ok(t, w.session(0).Activate(t.Context()))
	w.attestDirectly(6, w.node.root(6), 4, 5, 6)
	if got := w.newestAccepted(); got != 6 {
		t.Errorf("after the recovery, the newest accepted root is that of block %d, want 6", got)
	}
}
