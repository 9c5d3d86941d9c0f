package enroll_test

import (
	"strings"
	"testing"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

func TestRetiredStrategyIsSlashableAndTakesNoNewStake(t *testing.T) {
	testsize.Slow(t)
	w, ctx := newTestChain(t), t.Context()
	first, second := w.joinBothSets(t)
	before := w.weight(t, first)
	w.send(t, func(o *bind.TransactOpts) (*types.Transaction, error) {
		return w.avs(t).SetRetired(o, 0, w.strategy, true)
	})

	s, err := second.Status(ctx)
	noError(t, err)
	if planned := s.Position.WeightAfter(true); s.WeightGwei > before/2+1 || planned != s.WeightGwei ||
		s.SlashableGwei < before || s.Stakes[0].AllocatedGwei != 0 {
		t.Errorf("the weight was %d, and is computed as %d in %+v", before, planned, s)
	}
	if text := s.String(); !strings.Contains(text, "retired, so this stake has no weight") {
		t.Errorf("the status does not name the retired stake:\n%s", text)
	}
	if accepted := s.Position.Accepted(); strings.Contains(accepted, w.strategy.Hex()) {
		t.Errorf("the advice names the retired strategy: %s", accepted)
	}

	w.mint(t, 1, stake)
	w.mint(t, 2, stake)
	retired := w.config(t, 1)
	retired.Strategy = w.strategy
	newcomer := w.config(t, 2)
	newcomer.Strategy = w.strategy
	_, deposit := w.operator(t, retired).Stake(ctx, enroll.Target{Deposit: stakeTimes(2)}, false)
	_, register := w.operator(t, newcomer).Run(ctx, false)
	for _, err := range []error{deposit, register} {
		if err == nil || !strings.Contains(err.Error(), "is retired in operator set 0") {
			t.Errorf("got %v, want a rejection of the retired strategy", err)
		}
	}

	retired.BLS, retired.Strategy, retired.Deposit = blsKey(t, 99), common.Address{}, nil
	if steps, err := w.operator(t, retired).Rotate(ctx, false); err != nil || !strings.Contains(kinds(steps), "join") {
		t.Errorf("a rotation plans %s: %v", kinds(steps), err)
	}
	steps, err := first.Deallocate(ctx, 0, true)
	if err != nil || kinds(steps) != "deallocate" || !strings.Contains(steps[0].Text, "can be slashed for") {
		t.Errorf("deallocating the retired stake does %+v: %v", steps, err)
	}
}
