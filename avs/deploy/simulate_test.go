package deploy_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/avs/devl1/devl1test"
	"github.com/espresso-avs/espresso/avs/simulate"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// Under Ethereum's Amsterdam fork, deploying the EigenLayer core or the AVS needs several times the gas that the node
// allows for one simulation request.
func TestSimulateMatchesTheGasThatAmsterdamCharges(t *testing.T) {
	testsize.Slow(t)
	l1 := devl1test.Start(t, devl1.Config{BlockTime: -1, Fast: true, Accounts: 1, Amsterdam: true})
	client := l1.Client()
	signer, err := l1.Signer(0)
	if err != nil {
		t.Fatal(err)
	}
	var last *types.Transaction
	sign := signer.Signer
	signer.Signer = func(from common.Address, tx *types.Transaction) (_ *types.Transaction, err error) {
		last, err = sign(from, tx)
		return last, err
	}
	check := func(steps []deploy.Step) {
		if err := deploy.Simulate(t.Context(), client, signer.From, steps); err != nil {
			t.Fatal(err)
		}
		total := uint64(0)
		for _, step := range steps {
			if err := deploy.Send(t.Context(), client, signer, []deploy.Step{step}); err != nil {
				t.Fatal(err)
			}
			used := devl1test.Mined(t, l1, last).GasUsed
			if total += used; !step.Simulated || step.Gas < used || step.Gas > used*13/10 {
				t.Errorf("%s: planned up to %d gas, used %d", step.Name, step.Gas, used)
			}
			t.Logf("%s: %d gas", step.Name, used)
		}
		if total < 100_000_000 {
			t.Errorf("the plan used only %d gas, so it no longer tests the node's gas cap", total)
		}
	}
	core, steps, err := deploy.PlanPrivateCore(t.Context(), client, signer.From, deploy.CoreConfig{Window: 1000})
	if err != nil {
		t.Fatal(err)
	}
	check(steps)
	cfg := deploy.AVSConfig{Core: core.CoreAddresses, Strategies: core.Strategies, Redistributing: core.Redistributing}
	if err := cfg.CheckStrategies(t.Context(), client); err != nil {
		t.Fatalf("the predicted strategies: %v", err)
	}
	native := cfg
	native.Redistributing = []common.Address{deploy.NativeETH} // EigenLayer rejects this in the proxy's constructor
	if _, _, err := deploy.Plan(t.Context(), client, signer.From, native); err == nil ||
		!strings.Contains(err.Error(), "create EspressoAVS would fail") {
		t.Errorf("a plan whose sixth step reverts: %v", err)
	}
	cfg.Marketplace = new(deploy.MarketplaceConfig)
	if _, steps, err = deploy.PlanAVS(t.Context(), client, signer.From, cfg); err != nil {
		t.Fatal(err)
	}
	check(steps)
}

func TestSimulateReportsANodeThatCannotSimulate(t *testing.T) {
	l1, signer := chain(t)
	plain := struct{ deploy.Backend }{l1.Client()}
	_, steps, err := deploy.PlanPrivateCore(t.Context(), plain, signer.From, deploy.CoreConfig{Window: 1000})
	if err != nil {
		t.Fatal(err)
	}
	if err := deploy.Simulate(t.Context(), plain, signer.From, steps); !errors.Is(err, simulate.ErrUnavailable) {
		t.Errorf("many steps: %v", err)
	}
	if err := deploy.Simulate(t.Context(), plain, signer.From, steps[:1]); err != nil || steps[0].Gas < 100_000 {
		t.Errorf("a single step needs only an estimate: %d gas, %v", steps[0].Gas, err)
	}
}
