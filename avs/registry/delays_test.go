package registry_test

import (
	"math/big"
	"slices"
	"testing"
	"time"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/AllocationManager"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/DelegationManager"
	gethtypes "github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/avs/steward"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// history returns an account's complete History, read backward from the latest block.
func (t *testChain) history(account int) *registry.History {
	t.t.Helper()
	h := registry.NewHistory(t.chain, t.d, types.Address(t.Account(account).Address))
	must(t.t, h.Advance(t.t.Context(), t.head()))
	for !h.Complete() {
		must(t.t, h.Extend(t.t.Context()))
	}
	return h
}

func (t *testChain) wantDelays(account int, want ...registry.Delay) {
	t.t.Helper()
	got, err := registry.ReadDelays(t.t.Context(), t.chain, t.d, types.Address(t.Account(account).Address), t.head(),
		t.history(account))
	if err != nil || !slices.Equal(got, want) {
		t.t.Errorf("delays of account %d: %v, %v; want %v", account, got, err, want)
	}
}

// minedIn returns the number of the block that includes a transaction.
func (t *testChain) minedIn(tx *gethtypes.Transaction, err error) uint64 {
	t.t.Helper()
	t.sent(tx, err)
	receipt, err := t.Client().TransactionReceipt(t.t.Context(), tx.Hash())
	must(t.t, err)
	return receipt.BlockNumber.Uint64()
}

func TestReadDelaysMatchesEigenLayer(t *testing.T) {
	testsize.Slow(t)
	const blocks = 50
	w := newTestChainWith(t, devl1.DefaultFinality,
		deploy.Delays{Deallocation: blocks, Configuration: blocks, Withdrawal: blocks}, 100, 100)
	s, err := w.Signer(1)
	must(t, err)
	allocation, err := AllocationManager.NewAllocationManager(w.d.AllocationManager, w.Client())
	must(t, err)
	delegation, err := DelegationManager.NewDelegationManager(w.d.DelegationManager, w.Client())
	must(t, err)
	set := AllocationManager.OperatorSet{Avs: w.d.EspressoAVS}
	allocate := func(magnitude uint64) uint64 {
		return w.minedIn(allocation.ModifyAllocations(s, s.From,
			[]AllocationManager.IAllocationManagerTypesAllocateParams{
				{OperatorSet: set, Strategies: w.staked(), NewMagnitudes: []uint64{magnitude}}}))
	}
	begun := func(kind registry.DelayKind, at uint64) registry.Delay {
		return registry.Delay{Kind: kind, Ends: at + blocks + 1}
	}
	less := begun(registry.DelayDeallocation, allocate(4e17))
	slower := begun(registry.DelayConfiguration, w.minedIn(allocation.SetAllocationDelay(s, s.From, 20)))
	out := begun(registry.DelayWithdrawal, w.minedIn(delegation.QueueWithdrawals(s,
		[]DelegationManager.IDelegationManagerTypesQueuedWithdrawalParams{
			{Strategies: w.staked(), DepositShares: []*big.Int{big.NewInt(1e18)}}})))
	left := begun(registry.DelayLeaving, w.minedIn(allocation.DeregisterFromOperatorSets(s,
		AllocationManager.IAllocationManagerTypesDeregisterParams{
			Operator: s.From, Avs: set.Avs, OperatorSetIds: []uint32{0}})))
	w.wantDelays(1, less, slower, out, left)
	w.wantDelays(2)

	must(t, w.Mine(int(left.Ends-w.head().Number-1)))
	w.wantDelays(1, out, left)
	for _, want := range []bool{true, false} {
		if is, err := allocation.IsOperatorSlashable(nil, s.From, set); err != nil || is != want {
			t.Errorf("slashable in block %d: %v, %v; the delay ends in %d", w.head().Number, is, err, left.Ends)
		}
		must(t, w.Mine(1))
	}
	w.wantDelays(1, out, registry.Delay{Kind: registry.DelayAllocation, Ends: allocate(6e17) + 20})
}

func TestHistoryFindsEachRewardOnce(t *testing.T) {
	const day = 86_400
	w := newTestChain(t, 100, 100)
	following := w.history(1)
	token, err := bindings.NewDevToken(w.d.Token, w.Client())
	must(t, err)
	w.sent(token.Mint(w.owner, w.owner.From, big.NewInt(1e6)))
	r := steward.Rewards{Token: w.d.Token, Amount: big.NewInt(1e6), Start: uint32(time.Now().Unix()/day-3) * day,
		Duration: day, Signed: map[types.Address]uint64{
			types.Address(w.Account(1).Address): 1, types.Address(w.Account(2).Address): 3}}
	steps, _, err := r.Plan(t.Context(), w.Client(), w.d)
	must(t, err)
	must(t, deploy.Send(t.Context(), w.Client(), w.owner, steps))
	for range 2 {
		must(t, following.Advance(t.Context(), w.head()))
		must(t, w.Mine(1))
	}
	for want, h := range map[int64]*registry.History{250_000: following, 750_000: w.history(2)} {
		if got := h.Rewards; len(got) != 1 || got[0].Amount.Int64() != want || got[0].Symbol != "STAKE" ||
			got[0].Decimals != 18 || got[0].Start != r.Start || got[0].Duration != day {
			t.Errorf("rewards %+v, want one of %d", got, want)
		}
	}
	if got := w.history(3).Rewards; len(got) != 0 {
		t.Errorf("a stranger's rewards: %+v", got)
	}
}
