package steward_test

import (
	"path/filepath"
	"testing"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/AllocationManager"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/avs/devl1/devl1test"
	"github.com/espresso-avs/espresso/avs/steward"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/internal/testutil/chaintest"
	"github.com/espresso-avs/espresso/internal/testutil/released"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

func (c *rewardsChain) deallocate(account, set int, magnitude uint64) {
	c.Helper()
	manager, err := AllocationManager.NewAllocationManager(c.d.AllocationManager, c.l1.Client())
	c.must(err)
	c.sent(manager.ModifyAllocations(c.signer(account), c.address(account),
		[]AllocationManager.IAllocationManagerTypesAllocateParams{{
			OperatorSet:   AllocationManager.OperatorSet{Avs: c.d.EspressoAVS, Id: uint32(set)},
			Strategies:    []common.Address{c.strategy(set)},
			NewMagnitudes: []uint64{magnitude},
		}}))
}

func TestPayoutLeavesOutStakeThatIsBeingDeallocated(t *testing.T) {
	w := newRewardsChain(t)
	w.join(1, 0, 60)
	w.join(1, 1, 400)
	w.join(2, 0, 100)
	w.deallocate(1, 1, 1e17)
	r := w.lastDay(tokens(200), w.address(1), w.address(2))
	w.deallocate(2, 0, 0) // This operator has already signed, so it must be paid.
	w.passMidnight()
	want := map[common.Address][2]int64{w.address(1): {60, 40}, w.address(2): {100, 0}}
	for _, s := range w.payout(r).Shares {
		if sets := want[s.Operator]; s.Sets[0].Cmp(tokens(sets[0])) != 0 || s.Sets[1].Cmp(tokens(sets[1])) != 0 {
			t.Errorf("%s gets %v, want %v tokens", s.Operator, s.Sets, sets)
		}
	}
}

func TestReadStakesWorksWithoutGetMembers(t *testing.T) {
	w := newRewardsChain(t)
	w.join(1, 0, 60)
	w.join(1, 1, 40)
	stakes, err := w.lastDay(tokens(1), w.address(1)).CurrentStakes(t.Context(),
		chaintest.CappedClient{Client: w.l1.Client()}, w.d)
	w.must(err)
	if len(stakes[0].Weights) != 1 || len(stakes[1].Weights) != 1 {
		t.Errorf("the stakes are %v", stakes)
	}
}

// The EspressoAVS of version 0.3.0 gives weight to stake until its deallocation takes effect.
func TestReadStakesFollowsTheWeightsOfTheReleasedAVS(t *testing.T) {
	const operator = 7 // the devnet's first operator
	dir := released.All[2].Unpack(t, ".")
	w := &rewardsChain{TB: t, l1: devl1test.Start(t, devl1.Config{BlockTime: -1, Fast: true, Accounts: 12,
		DataDir: filepath.Join(dir, "l1")})}
	var err error
	w.d, err = deploy.Load(filepath.Join(dir, "deployment.json"))
	w.must(err)
	weight := func() string {
		head, err := w.l1.Client().BlockNumber(t.Context())
		w.must(err)
		s, err := steward.ReadStakes(t.Context(), w.l1.Client(), w.d, []common.Address{w.address(operator)},
			[]uint64{head})
		w.must(err)
		return s[0].Weights[w.address(operator)].String()
	}
	before := weight()
	w.deallocate(operator, 0, 1e17)
	if after := weight(); after != before {
		t.Errorf("the weight changed from %s to %s", before, after)
	}
}

func (c *rewardsChain) retire(set int) {
	c.Helper()
	avs, err := bindings.NewEspressoAVS(c.d.EspressoAVS, c.l1.Client())
	c.must(err)
	c.sent(avs.SetRetired(c.signer(0), uint32(set), c.strategy(set), true))
}

func TestPayoutLeavesOutARetiredStrategy(t *testing.T) {
	testsize.Slow(t)
	w := newRewardsChain(t)
	w.join(1, 0, 60)
	w.join(1, 1, 40)
	w.join(2, 0, 100)
	r := w.lastDay(tokens(200), w.address(1), w.address(2))
	w.retire(0) // The second operator has no other stake. It has already signed, so it must be paid.
	w.passMidnight()
	want := map[common.Address][2]int64{w.address(1): {0, 100}, w.address(2): {100, 0}}
	p := w.payout(r)
	for _, s := range p.Shares {
		if sets := want[s.Operator]; s.Sets[0].Cmp(tokens(sets[0])) != 0 || s.Sets[1].Cmp(tokens(sets[1])) != 0 {
			t.Errorf("%s gets %v, want %v tokens", s.Operator, s.Sets, sets)
		}
	}
	w.send(p.Steps)

	// Once no operator signs with the retired stake alone, its stakers get no part of the rewards.
	stakes, err := w.lastDay(tokens(1), w.address(1)).CurrentStakes(t.Context(), w.l1.Client(), w.d)
	w.must(err)
	if multiplier := stakes[0].Multipliers[w.strategy(0)]; multiplier != nil {
		t.Errorf("the retired strategy is submitted with the multiplier %v", multiplier)
	}
}
