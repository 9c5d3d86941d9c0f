package contracts_test

import (
	"slices"
	"testing"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/AllocationManager"

	avs "github.com/espresso-avs/espresso/core/types"
)

// If stake kept its weight until its deallocation took effect, it could vote for half a window without being slashable.
func TestWeightsExcludeQueuedDeallocations(t *testing.T) {
	w := newFixture(t, 1)
	all := []operator{w.enroll(1, 100), w.enroll(2, 100), w.enroll(3, 100), w.enroll(4, 100)}
	for i, magnitude := range []uint64{0, 2e17} {
		tx, err := w.allocation.ModifyAllocations(all[i].TransactOpts, all[i].From,
			[]AllocationManager.IAllocationManagerTypesAllocateParams{
				{OperatorSet: w.setZero(), Strategies: w.strategies, NewMagnitudes: []uint64{magnitude}}})
		w.sent("deallocate", tx, err)
	}
	table, started := w.start(all)
	if want := []avs.Weight{20e9, 50e9, 50e9}; !slices.Equal(table.Weights(), want) {
		t.Fatalf("weights %v, want %v", table.Weights(), want)
	}
	c := newChain(w, table, started, all)
	tx, err := w.execute(c, c.provenFork(0), 0, 1, 2)
	w.sent("slash", tx, err)
	w.wantMagnitudes(all[1], 0)
}

func TestWeightsExcludeSetsThatTheOperatorLeft(t *testing.T) {
	w := newFixtureWith(t, 1, 1, delay)
	all := []operator{w.enroll(1, 100), w.enroll(2, 100), w.enroll(3, 100)}
	for _, op := range all {
		tx, err := w.joinSetOne(op)
		w.sent("join set 1", tx, err)
	}
	w.leave(all[0])
	tx, err := w.allocation.DeregisterFromOperatorSets(all[1].TransactOpts,
		AllocationManager.IAllocationManagerTypesDeregisterParams{Operator: all[1].From, Avs: w.avsAt,
			OperatorSetIds: []uint32{1}})
	w.sent("leave set 1", tx, err)
	want := []uint64{0, 50e9, 100e9}
	if got, err := w.avs.Weights(w.call(), addresses(all)); err != nil || !slices.Equal(got, want) {
		t.Errorf("weights %v, %v, want %v", got, err, want)
	}
}
