package txplan

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/avs/simulate"
)

// RunSteps is like Run, for the steps of package deploy. These can create contracts, and each one is simulated on the
// state that the previous one leaves.
func (a Account) RunSteps(ctx context.Context, plan func() ([]deploy.Step, error)) ([]deploy.Step, error) {
	if err := a.Settle(ctx); err != nil {
		return nil, err
	}
	steps, err := poster.Plan(ctx, a.Sender, "steps", func() ([]deploy.Step, error) {
		steps, err := plan()
		if err != nil {
			return nil, err
		}
		return steps, a.SimulateSteps(ctx, steps)
	})
	if err != nil || a.Sender == nil {
		return steps, err
	}
	return steps, a.Deployer().SendOnce(ctx, steps)
}

// RunRemaining is like RunSteps, but does not store the plan. Use it if a new plan omits the steps that are already
// done, and call Settle before planning.
func (a Account) RunRemaining(ctx context.Context, steps []deploy.Step) error {
	if err := a.SimulateSteps(ctx, steps); err != nil || a.Sender == nil || len(steps) == 0 {
		return err
	}
	return a.Deployer().Send(ctx, steps)
}

// Settle waits until the account's pending transactions are mined, so that a plan sees their effects. It does nothing
// if the account has no Sender.
func (a Account) Settle(ctx context.Context) error { return a.Deployer().Settle(ctx) }

// Deployer returns a Deployer that sends from the account.
func (a Account) Deployer() *deploy.Deployer {
	deployer := deploy.NewDeployer(a.Chain, a.Address, a.Sender)
	deployer.Progress = a.Note
	return deployer
}

// SimulateSteps checks the planned transactions and the account's balance, and fills in their gas. If the Ethereum node
// cannot simulate them, a dry run fails. With --broadcast that is only a warning, because each one is estimated before
// it is sent.
func (a Account) SimulateSteps(ctx context.Context, steps []deploy.Step) error {
	var err error
	if slices.ContainsFunc(steps, func(s deploy.Step) bool { return !s.Simulated }) {
		err = deploy.Simulate(ctx, a.Chain, a.Address, steps)
	}
	switch {
	case err == nil && a.Export:
		return nil
	case err == nil:
		calls := make([]poster.Call, len(steps))
		for i, s := range steps {
			calls[i] = poster.Call{To: s.To, Gas: s.Gas}
		}
		return poster.CheckFunds(ctx, a.Chain, a.Address, calls)
	case !errors.Is(err, simulate.ErrUnavailable):
		return err
	case a.Sender != nil:
		a.Notef("warning: %v\nEach transaction is still checked just before it is sent.", err)
		return nil
	default:
		return fmt.Errorf("%w\nThis dry run checked nothing. Use an Ethereum node that supports eth_simulateV1 and "+
			"has a high enough gas cap (geth: --rpc.gascap). --broadcast works without a simulation, and checks each "+
			"transaction just before it is sent", err)
	}
}
