package enroll_test

import (
	"errors"
	"math/big"
	"strings"
	"testing"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/IStrategy"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/internal/testutil/chaintest"
)

func (c *testChain) mintForSecondSet(t *testing.T, account int, amount *big.Int) {
	t.Helper()
	c.send(t, func(o *bind.TransactOpts) (*types.Transaction, error) {
		strategy, err := IStrategy.NewIStrategyCaller(c.deployment.Redistributing[0], c.client)
		if err != nil {
			return nil, err
		}
		address, err := strategy.UnderlyingToken(nil)
		if err != nil {
			return nil, err
		}
		token, err := bindings.NewDevToken(address, c.client)
		if err != nil {
			return nil, err
		}
		return token.Mint(o, c.l1.Account(account).Address, amount)
	})
}

// Operator set 1 has its own stake and no key. Leaving set 0 leaves both sets.
func TestRunJoinsSecondSet(t *testing.T) {
	w := newTestChain(t)
	w.mint(t, 1, stake)
	deposit := chaintest.LiquidTokensFor(stakeTimes(2))
	w.mintForSecondSet(t, 1, deposit)
	first := w.config(t, 1)
	first.Magnitude = enroll.FullMagnitude / 2
	second := enroll.Config{Deployment: first.Deployment, Wallet: first.Wallet, Set: 1, Deposit: deposit,
		Magnitude: enroll.FullMagnitude / 4}
	if _, err := w.operator(t, second).Plan(t.Context()); !errors.Is(err, enroll.ErrRefused) ||
		!strings.Contains(err.Error(), "needs the BLS key and a socket") {
		t.Fatalf("set 1 alone: %v", err)
	}
	w.run(t, first)
	if steps, err := w.operator(t, second).Plan(t.Context()); err != nil ||
		kinds(steps) != "approve deposit allocate join" {
		t.Fatalf("planned %s, %v", kinds(steps), err)
	}
	if done := w.run(t, second); kinds(done) != "approve deposit allocate join" {
		t.Fatalf("did %s", kinds(done))
	}
	if done := w.run(t, second); len(done) != 0 {
		t.Fatalf("the second run did %s", kinds(done))
	}
	s, err := w.operator(t, second).Status(t.Context())
	// The operator allocates half of its 100 shares to set 0 and a quarter of its 200 shares to set 1, which gives a
	// weight of 100 ETH.
	if err != nil || !s.Member || !s.OtherSet || s.Magnitude != enroll.FullMagnitude/4 || s.WeightGwei != 100e9 {
		t.Fatalf("status %+v, %v", s, err)
	}
	if steps, err := w.operator(t, second).Deregister(t.Context(), false); err != nil ||
		!strings.Contains(steps[0].Text, "sets [1]") {
		t.Fatalf("leaving set 1: %+v, %v", steps, err)
	}
	if steps, err := w.operator(t, first).Deregister(t.Context(), true); err != nil || !strings.Contains(steps[0].Text,
		"sets [0 1]") {
		t.Fatalf("leaving: %+v, %v", steps, err)
	}
	if s, err = w.operator(t, second).Status(t.Context()); err != nil || s.Member || s.OtherSet {
		t.Fatalf("after leaving: %+v, %v", s, err)
	}
}

// The contract accepts an operator whose whole weight is in operator set 1, if it joins both sets in one call. In the
// sample deployment, that is the only way for a holder of a liquid staking token to join.
func TestRunRegistersOperatorThatOnlyHoldsALiquidToken(t *testing.T) {
	w := newTestChain(t)
	w.send(t, func(o *bind.TransactOpts) (*types.Transaction, error) { return w.avs(t).SetMinimumStake(o, 32e9) })
	cfg := w.config(t, 1)
	cfg.Set, cfg.Strategy, cfg.Deposit = 1, w.deployment.Redistributing[0], chaintest.LiquidTokensFor(stake)
	w.mintForSecondSet(t, 1, cfg.Deposit)
	if done := kinds(w.run(t, cfg)); done != allSteps {
		t.Fatalf("did %s", done)
	}
	check := func() {
		t.Helper()
		if s, err := w.operator(t, cfg).Status(t.Context()); err != nil || !s.Member || !s.OtherSet ||
			s.WeightGwei != 100e9 {
			t.Fatalf("status %+v, %v", s, err)
		}
	}
	check()

	rotation := w.config(t, 1)
	rotation.Deposit, rotation.BLS, rotation.Observe = nil, blsKey(t, 99), w.mineThroughWaits(t)
	done, err := w.operator(t, rotation).Rotate(t.Context(), true)
	if err != nil || kinds(done) != "leave wait remove_key register_key join" {
		t.Fatalf("rotated the key by %s, %v", kinds(done), err)
	}
	check()
}

// mineThroughWaits returns an observer that ends every wait.
func (c *testChain) mineThroughWaits(t *testing.T) func(enroll.Event) {
	return func(e enroll.Event) {
		if e.State == enroll.Waiting && e.Remaining > 0 {
			noError(t, c.l1.Mine(int(e.Remaining)))
		}
	}
}

func TestContestCancelsEjection(t *testing.T) {
	w := newTestChain(t)
	w.mint(t, 1, stake)
	cfg := w.config(t, 1)
	w.run(t, cfg)
	op, at := w.operator(t, cfg), w.l1.Account(1).Address
	if steps, err := op.Contest(t.Context(), true); err != nil || len(steps) != 0 {
		t.Fatalf("without an ejection: %s, %v", kinds(steps), err)
	}
	eject := func() {
		w.send(t, func(o *bind.TransactOpts) (*types.Transaction, error) {
			return w.avs(t).StartEjection(o, at, "not heard of")
		})
	}
	eject()
	s, err := op.Status(t.Context())
	if err != nil || s.EjectionAfterBlock == 0 || s.EjectionForStake || !strings.Contains(s.String(), "WARNING") {
		t.Fatalf("status %+v, %v", s, err)
	}
	if steps, err := op.Contest(t.Context(), false); err != nil || kinds(steps) != "contest_ejection" ||
		!steps[0].Simulated {
		t.Fatalf("would do %s, %v", kinds(steps), err)
	}
	if steps, err := op.Contest(t.Context(), true); err != nil || kinds(steps) != "contest_ejection" {
		t.Fatalf("did %s, %v", kinds(steps), err)
	}
	if s, err := op.Status(t.Context()); err != nil || s.EjectionAfterBlock != 0 || strings.Contains(s.String(),
		"WARNING") {
		t.Fatalf("status %+v, %v", s, err)
	}
	w.send(t, func(o *bind.TransactOpts) (*types.Transaction, error) { return w.avs(t).SetMinimumStake(o, 200e9) })
	eject()
	if _, err := op.Contest(t.Context(), true); !errors.Is(err, enroll.ErrRefused) || !strings.Contains(err.Error(),
		"raise it") {
		t.Fatalf("contested without the stake: %v", err)
	}
}
