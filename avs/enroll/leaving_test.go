package enroll_test

import (
	"errors"
	"math/big"
	"strings"
	"testing"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/DelegationManager"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/internal/testutil/chaintest"
)

func noError(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// joinBothSets registers account 1 with 100 shares in each set, and returns its operator for each set.
func (c *testChain) joinBothSets(t *testing.T) (first, second *enroll.Operator) {
	t.Helper()
	c.mint(t, 1, stake)
	zero, one := c.config(t, 1), c.config(t, 1)
	one.Set, one.Strategy, one.Deposit = 1, c.deployment.Redistributing[0], chaintest.LiquidTokensFor(stake)
	c.mintForSecondSet(t, 1, one.Deposit)
	c.run(t, zero)
	c.run(t, one)
	return c.operator(t, zero), c.operator(t, one)
}

func TestStatusReportsLeavingStakeAsSlashable(t *testing.T) {
	w := newTestChain(t)
	first, second := w.joinBothSets(t)
	noError(t, w.l1.Mine(int(delays.Withdrawal)))
	check := func(err error, weight, slashable uint64, text string) {
		t.Helper()
		noError(t, err)
		for _, op := range []*enroll.Operator{first, second} {
			s, err := op.Status(t.Context())
			noError(t, err)
			if s.WeightGwei != weight || s.SlashableGwei != slashable ||
				!strings.Contains(s.String(), text) {
				t.Errorf("got weight %d and %d slashable, want %d and %d:\n%s", s.WeightGwei, s.SlashableGwei, weight,
					slashable, s)
			}
		}
	}
	const leaving = "100 STAKE and 125 LST, which includes stake that is leaving"
	_, err := first.Deallocate(t.Context(), enroll.FullMagnitude/2, true)
	check(err, 150e9, 200e9, leaving)

	manager, err := DelegationManager.NewDelegationManager(w.deployment.DelegationManager, w.client)
	noError(t, err)
	signer, err := w.l1.Signer(1)
	w.send(t, func(*bind.TransactOpts) (*types.Transaction, error) {
		return manager.QueueWithdrawals(signer, []DelegationManager.IDelegationManagerTypesQueuedWithdrawalParams{
			{Strategies: []common.Address{w.strategy}, DepositShares: []*big.Int{big.NewInt(8e18)}}})
	})
	check(err, 146e9, 200e9, leaving)
	_, err = second.Deregister(t.Context(), true)
	check(err, 46e9, 200e9, leaving)
	_, err = first.Deregister(t.Context(), true)
	check(err, 0, 200e9, "no voting weight, but 100 STAKE and 125 LST can still be slashed")
	check(w.l1.Mine(int(delays.Deallocation)+1), 0, 0, " 0 ETH, the AVS requires")
}

func TestDeallocateWarnsOfEjection(t *testing.T) {
	w := newTestChain(t)
	_, second := w.joinBothSets(t)
	w.send(t, func(o *bind.TransactOpts) (*types.Transaction, error) { return w.avs(t).SetMinimumStake(o, 150e9) })
	warns := func(steps []enroll.Step, err error) bool {
		t.Helper()
		noError(t, err)
		return strings.Contains(steps[0].Text, "WARNING")
	}
	if warns(second.Deallocate(t.Context(), enroll.FullMagnitude/2, false)) {
		t.Error("got a warning for keeping exactly the minimum")
	}
	if !warns(second.Deregister(t.Context(), false)) ||
		!warns(second.Deallocate(t.Context(), enroll.FullMagnitude/4, true)) {
		t.Fatal("got no warning for falling below the minimum")
	}
	stranger, err := w.l1.Signer(2)
	noError(t, err)
	w.send(t, func(*bind.TransactOpts) (*types.Transaction, error) {
		return w.avs(t).StartEjection(stranger, w.l1.Account(1).Address, "")
	})
	if _, err := second.Contest(t.Context(), true); err == nil || !strings.Contains(err.Error(), "depositing more") {
		t.Fatalf("contesting without the stake: %v", err)
	}
	w.mintForSecondSet(t, 1, chaintest.LiquidTokensFor(stake))
	_, err = second.Stake(t.Context(), enroll.Target{Deposit: chaintest.LiquidTokensFor(stakeTimes(2))}, true)
	noError(t, err)
	if steps, err := second.Contest(t.Context(), true); err != nil || kinds(steps) != "contest_ejection" {
		t.Fatalf("contesting after the deposit: %s, %v", kinds(steps), err)
	}
}

func TestDeallocateAccountsForOtherStrategies(t *testing.T) {
	w := newTestChain(t)
	w.send(t, func(o *bind.TransactOpts) (*types.Transaction, error) {
		return w.avs(t).AddStrategies(o, 0, w.deployment.Redistributing, []*big.Int{big.NewInt(1e18)})
	})
	w.mint(t, 1, stake)
	w.mintForSecondSet(t, 1, stake)
	cfg, other := w.config(t, 1), w.config(t, 1)
	other.Strategy = w.deployment.Redistributing[0]
	w.run(t, cfg)
	w.run(t, other)
	_, err := w.operator(t, other).Deallocate(t.Context(), 0, true)
	noError(t, err)
	if _, err := w.operator(t, cfg).Deallocate(t.Context(), 0, false); !errors.Is(err, enroll.ErrRefused) {
		t.Errorf("deallocating the last stake that has weight: %v", err)
	}
	w.send(t, func(o *bind.TransactOpts) (*types.Transaction, error) {
		return w.avs(t).RemoveStrategies(o, 0, []common.Address{w.strategy})
	})
	steps, err := w.operator(t, cfg).Deallocate(t.Context(), 0, true)
	if err != nil || !strings.Contains(steps[0].Text, "available immediately") {
		t.Errorf("deallocating a removed strategy: %+v, %v", steps, err)
	}
}

func TestDepartWithdrawsFromARemovedStrategy(t *testing.T) {
	w := newTestChain(t)
	w.mint(t, 1, stake)
	w.run(t, w.config(t, 1))
	w.send(t, func(o *bind.TransactOpts) (*types.Transaction, error) {
		return w.avs(t).RemoveStrategies(o, 0, []common.Address{w.strategy})
	})
	everything := enroll.Departure{Deallocate: true, WithdrawTokens: true}
	steps, err := w.operator(t, w.config(t, 1)).Depart(t.Context(), everything, true)
	if err != nil || kinds(steps) != "deallocate leave queue_withdrawal" {
		t.Errorf("did %s, %v", kinds(steps), err)
	}
}

// Set 1 keeps its allocation here, although the operator has left that set on purpose.
func TestResumedRotationOnlyRejoinsTheSetsThatItLeft(t *testing.T) {
	w := newTestChain(t)
	first, second := w.joinBothSets(t)
	for _, op := range []*enroll.Operator{second, first} {
		_, err := op.Deregister(t.Context(), true)
		noError(t, err)
	}
	cfg := w.config(t, 1)
	cfg.Deposit, cfg.BLS = nil, blsKey(t, 99)
	for range 2 { // The second plan is made after the slashable window.
		steps, err := w.operator(t, cfg).Rotate(t.Context(), false)
		if noError(t, err); strings.Contains(steps[len(steps)-1].Text, "set 1") {
			t.Errorf("the plan ends with %q", steps[len(steps)-1].Text)
		}
		noError(t, w.l1.Mine(int(delays.Deallocation)+1))
	}
}
