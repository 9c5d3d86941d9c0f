package contracts_test

import (
	"math/big"
	"testing"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/AllocationManager"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/RewardsCoordinator"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/StrategyManager"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/steward"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/contracts/calldata"
	avs "github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/chaintest"
)

// An operator uses one BLS key in both operator sets. Its stake in set 1 only gives it voting weight while it is also
// slashable in set 0. Stake that is slashed in set 1 goes to the treasury.
func TestAVSWeighsAndSlashesBothOperatorSets(t *testing.T) {
	w := newFixtureWith(t, 1, 2, delay)
	recipient, err := w.allocation.GetRedistributionRecipient(w.call(), w.setOne())
	if err != nil || recipient != w.treasuryAt {
		t.Fatalf("recipient %s, %v", recipient, err)
	}
	op := w.prepare(1, 100)
	tx, err := w.joinSetOne(op)
	w.wantRevert("MustJoinSetZero", tx, err)
	w.registerKey(op)
	tx, err = w.join(op, "here")
	w.sent("join set 0", tx, err)
	w.wantWeight(op, 50e9)
	tx, err = w.joinSetOne(op)
	w.sent("join set 1", tx, err)
	w.wantWeight(op, 150e9)
	tx, err = w.avs.SetMultiplier(w.owner, w.lsts[1], big.NewInt(2e18))
	w.sent("set multiplier", tx, err)
	w.wantWeight(op, 200e9)

	tx, err = w.proveVotes(w.owner, w.twoVotes(op, avs.Slot{View: 3}))
	r := w.sent("E1", tx, err)
	t.Logf("gas: E1 in two sets with three strategies %d", r.GasUsed)
	w.wantMagnitudes(op, 4.5e17)
	for _, s := range w.lsts {
		a, err := w.allocation.GetAllocation(w.call(), op.From, w.setOne(), s)
		if err != nil || a.CurrentMagnitude != 4.5e17 {
			t.Errorf("allocation in set 1: %+v, %v", a, err)
		}
	}
	id := calldata.EvidenceID(calldata.KindTwoVotes, avs.Address(op.From), avs.Slot{View: 3})
	pot, err := w.slasher.Pots(w.call(), id)
	// The reward is 5% of the slashed value, which is 5 + 5 + 2 x 5 tokens.
	if want := ether(20_000 * 5 / 100); err != nil || pot.Reward.Cmp(want) != 0 {
		t.Errorf("reward %v, %v, want %v", pot.Reward, err, want)
	}

	// After the operator leaves set 0, its stake in set 1 has no weight but remains slashable.
	w.leave(op)
	must(t, w.l1.Mine(delay+1))
	w.wantWeight(op, 0)
	tx, err = w.proveVotes(w.owner, w.twoVotes(op, avs.Slot{Epoch: 1, View: 3}))
	w.sent("E1 in set 1 alone", tx, err)
	w.wantMagnitudes(op, 4.5e17)
}

func (w *fixture) wantWeight(op operator, want uint64) {
	w.t.Helper()
	got, err := w.avs.Weights(w.call(), addresses([]operator{op}))
	if err != nil || got[0] > want || got[0]+2 < want { // EigenLayer rounds shares down.
		w.t.Errorf("weight %v, %v, want %d", got, err, want)
	}
}

// A reporter can withdraw its reward in a strategy's token, converted at its stake multiplier and share price.
func TestTreasuryPaysRewardsInTokens(t *testing.T) {
	w := newFixtureWith(t, 1, 1, delay)
	op := w.enroll(1, 100)
	tx, err := w.joinSetOne(op)
	w.sent("join set 1", tx, err)
	tx, err = w.avs.SetMultiplier(w.owner, w.lsts[0], big.NewInt(2e18))
	w.sent("set multiplier", tx, err)
	finder := signer(t, w.l1, 40)
	votes := w.twoVotes(op, avs.Slot{View: 3})
	id := calldata.EvidenceID(calldata.KindTwoVotes, avs.Address(op.From), avs.Slot{View: 3})
	w.commit(finder, id, calldata.SignaturesHash(votes.Proof.SigA, votes.Proof.SigB), finder.From, avs.Hash{})
	tx, err = w.proveVotes(w.owner, votes)
	w.sent("E1", tx, err)
	tx, err = w.claimVotes(finder, votes, finder.From, avs.Hash{})
	w.sent("claim", tx, err)
	must(t, w.l1.Mine(claimBlocks))
	tx, err = w.slasher.Settle(finder, id)
	w.sent("settle", tx, err)
	w.wantOwed(finder.From, ether(750)) // 5% of the slashed value: 5 shares, plus 5 that count double.

	slashed := chaintest.LiquidTokensFor(ether(5000))
	if got := w.redistributed(); got.Cmp(slashed) != 0 {
		t.Errorf("operator set 1 will give the treasury %v tokens, want %v for 5 shares", got, slashed)
	}
	// Mint the slashed amount to the treasury, because this test cannot wait the 50,400 blocks until EigenLayer
	// releases it.
	tx, err = w.tokens[1].Mint(finder, w.treasuryAt, slashed)
	w.sent("mint", tx, err)
	tx, err = w.treasury.WithdrawToken(finder, common.Address{1}, finder.From, ether(1))
	w.wantRevert("UnknownStrategy", tx, err)
	tx, err = w.treasury.WithdrawToken(finder, w.lsts[0], finder.From, ether(751))
	w.wantRevert("NotOwed", tx, err)
	tx, err = w.treasury.WithdrawToken(finder, w.lsts[0], finder.From, ether(750))
	w.sent("withdraw tokens", tx, err)
	want := chaintest.LiquidTokensFor(ether(375)) // One share has a weight of two.
	if got, err := w.tokens[1].BalanceOf(w.call(), finder.From); err != nil || got.Cmp(want) != 0 {
		t.Errorf("tokens %v, %v, want %v", got, err, want)
	}
	w.wantOwed(finder.From, new(big.Int))
}

// redistributed returns the amount that the slashes so far will send to the treasury. It simulates the transactions of
// `espresso steward collect` in the block in which EigenLayer releases the funds. A Foundry test executes them.
func (w *fixture) redistributed() *big.Int {
	w.t.Helper()
	d := &deploy.Deployment{CoreAddresses: w.core, EspressoAVS: w.avsAt}
	steps, waiting, until, err := steward.Collect(w.t.Context(), w.client, d)
	if err != nil || len(steps) != 0 || waiting != 1 {
		w.t.Fatalf("%d transactions, %d slashes held back, %v", len(steps), waiting, err)
	}
	ids, err := w.manager.GetPendingSlashIds(w.call(), StrategyManager.OperatorSet(w.setOne()))
	must(w.t, err)
	parsed, err := StrategyManager.StrategyManagerMetaData.GetAbi()
	must(w.t, err)
	input, err := parsed.Pack("clearBurnOrRedistributableShares", w.setOne(), ids[0])
	must(w.t, err)
	ask := func(block uint64) (out hexutil.Bytes, err error) {
		msg := map[string]any{"from": w.owner.From, "to": w.core.StrategyManager, "data": hexutil.Bytes(input)}
		err = w.client.Client().CallContext(w.t.Context(), &out, "eth_call", msg, "latest", map[string]any{},
			map[string]any{"number": hexutil.Uint64(block)})
		return out, err
	}
	if _, err := ask(until - 1); err == nil {
		w.t.Error("EigenLayer let go a block too early")
	}
	out, err := ask(until)
	must(w.t, err)
	amounts, err := parsed.Unpack("clearBurnOrRedistributableShares", out)
	must(w.t, err)
	return amounts[0].([]*big.Int)[0]
}

// An operator can cancel its pending removal from the AVS by contesting it, unless its stake is below the minimum.
func TestEjectionCanBeContested(t *testing.T) {
	w := newFixtureWith(t, 1, 1, delay)
	op, poor := w.enroll(1, 100), w.enroll(2, 100)
	tx, err := w.joinSetOne(op)
	w.sent("join set 1", tx, err)
	stranger := signer(t, w.l1, 40)
	tx, err = w.avs.StartEjection(stranger, op.From, "I do not like it")
	w.wantRevert("NoGrounds", tx, err)
	tx, err = w.avs.StartEjection(w.owner, stranger.From, "nobody")
	w.wantRevert("NotJoined", tx, err)
	tx, err = w.avs.CompleteEjection(stranger, op.From)
	w.wantRevert("NoEjection", tx, err)
	tx, err = w.avs.StartEjection(w.owner, op.From, "not heard of for a day")
	w.sent("start ejection", tx, err)
	tx, err = w.avs.StartEjection(w.owner, op.From, "again")
	w.wantRevert("EjectionUnderWay", tx, err)
	tx, err = w.avs.CompleteEjection(stranger, op.From)
	w.wantRevert("EjectionTooEarly", tx, err)
	tx, err = w.avs.ContestEjection(stranger, op.From)
	w.wantRevert("NotOperator", tx, err)
	tx, err = w.avs.ContestEjection(op.TransactOpts, op.From)
	w.sent("contest", tx, err)
	tx, err = w.avs.StartEjection(w.owner, op.From, "still")
	w.wantRevert("NoGrounds", tx, err)
	must(t, w.l1.Mine(101)) // After 10 ejection delays, the AVS admin can try again.
	tx, err = w.avs.StartEjection(w.owner, op.From, "gone")
	w.sent("start ejection", tx, err)
	must(t, w.l1.Mine(11))
	tx, err = w.avs.CompleteEjection(stranger, op.From)
	w.sent("complete", tx, err)
	for _, set := range []AllocationManager.OperatorSet{w.setZero(), w.setOne()} {
		if member, err := w.allocation.IsMemberOfOperatorSet(w.call(), op.From, set); err != nil || member {
			t.Errorf("still in set %d, %v", set.Id, err)
		}
	}
	tx, err = w.proveVotes(w.owner, w.twoVotes(op, avs.Slot{View: 3}))
	w.sent("E1 against an operator that was ejected", tx, err)

	tx, err = w.avs.SetMinimumStake(w.owner, 60e9)
	w.sent("set minimum", tx, err)
	tx, err = w.avs.StartEjection(stranger, poor.From, "too little stake")
	w.sent("start ejection by anybody", tx, err)
	tx, err = w.avs.ContestEjection(poor.TransactOpts, poor.From)
	w.wantRevert("StillBelowMinimum", tx, err)
	tx, err = w.allocation.ModifyAllocations(poor.TransactOpts, poor.From,
		[]AllocationManager.IAllocationManagerTypesAllocateParams{
			{OperatorSet: w.setZero(), Strategies: w.strategies, NewMagnitudes: []uint64{8e17}},
		})
	w.sent("allocate more", tx, err)
	must(t, w.l1.Mine(2))
	tx, err = w.avs.ContestEjection(poor.TransactOpts, poor.From)
	w.sent("contest with the stake", tx, err)
}

// Only the AVS admin can submit rewards to EigenLayer and announce releases.
func TestAVSAdminSubmitsRewardsAndAnnouncesReleases(t *testing.T) {
	w := newFixture(t, 1)
	op := w.enroll(1, 100)
	stranger := signer(t, w.l1, 40)
	head, err := w.client.HeaderByNumber(t.Context(), nil)
	must(t, err)
	const day = 86_400
	submission := []bindings.IRewardsCoordinatorOperatorDirectedRewardsSubmission{{
		StrategiesAndMultipliers: []bindings.IRewardsCoordinatorStrategyAndMultiplier{{Strategy: w.strategies[0],
			Multiplier: big.NewInt(1e18)}},
		Token: w.tokensAt[0], OperatorRewards: []bindings.IRewardsCoordinatorOperatorReward{
			{Operator: op.From, Amount: ether(7000)}},
		StartTimestamp: uint32(head.Time/day-2) * day, Duration: day, Description: "views voted in",
	}}
	tx, err := w.avs.SubmitRewards(stranger, 0, submission)
	w.wantRevert("NotSteward", tx, err)
	tx, err = w.avs.AnnounceRelease(stranger, "v1", [32]byte{}, 0, "")
	w.wantRevert("NotSteward", tx, err)
	tx, err = w.tokens[0].Mint(w.owner, w.owner.From, ether(7000))
	w.sent("mint", tx, err)
	tx, err = w.tokens[0].Approve(w.owner, w.avsAt, ether(7000))
	w.sent("approve", tx, err)
	tx, err = w.avs.SubmitRewards(w.owner, 0, submission)
	w.sent("submit rewards", tx, err)
	if got, err := w.tokens[0].BalanceOf(w.call(), w.core.RewardsCoordinator); err != nil || got.Cmp(ether(7000)) != 0 {
		t.Errorf("the rewards coordinator has %v, %v", got, err)
	}
	tx, err = w.avs.SubmitRewards(w.owner, 0, submission) // The period has already been paid.
	w.wantRevert("AlreadyPaid", tx, err)
	rewards, err := RewardsCoordinator.NewRewardsCoordinatorCaller(w.core.RewardsCoordinator, w.client)
	must(t, err)
	if claimer, err := rewards.ClaimerFor(w.call(), w.avsAt); err != nil || claimer != w.owner.From {
		t.Errorf("claimer of refunded rewards is %s, %v", claimer, err)
	}
	tx, err = w.avs.AnnounceRelease(w.owner, "v1.2.3", avs.Keccak([]byte("binary")), head.Time+day,
		"https://example.invalid/v1.2.3")
	r := w.sent("announce", tx, err)
	if e, err := w.avs.ParseReleaseNotice(*r.Logs[0]); err != nil || e.Version != "v1.2.3" {
		t.Errorf("notice %+v, %v", e, err)
	}
	tx, err = w.avs.SetSteward(stranger, stranger.From)
	w.wantRevert("OwnableUnauthorizedAccount", tx, err)
}
