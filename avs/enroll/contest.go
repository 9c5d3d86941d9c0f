package enroll

import (
	"context"
	"fmt"
	"math/big"

	"github.com/espresso-avs/espresso/contracts/bindings"
)

// Contest cancels the operator's pending ejection from the operator set, and does nothing if there is none. An ejection
// for insufficient stake can only be contested once the stake is above the minimum. If broadcast is false, Contest only
// simulates the transaction.
func (o *Operator) Contest(ctx context.Context, broadcast bool) ([]Step, error) {
	sender := o.sender(broadcast)
	if err := sender.Settle(ctx); err != nil {
		return nil, err
	}
	v, err := o.readState(ctx)
	if err != nil || v.ejection == 0 {
		return nil, err
	}
	step, err := contestStep(v, o.cfg)
	if err != nil {
		return nil, err
	}
	steps := []Step{step}
	if !broadcast {
		return steps, o.simulate(ctx, steps)
	}
	if err := o.doStep(ctx, sender, &steps[0], o.planned()); err != nil {
		return nil, fmt.Errorf("%s: %w", step.Text, err)
	}
	return steps, nil
}

// depositAdvice explains how to regain weight if the pending change of the allocation is a deallocation.
func depositAdvice(pending *big.Int) string {
	if pending == nil || pending.Sign() >= 0 {
		return ""
	}
	return " (the queued deallocation cannot be canceled, so deposit more or allocate another strategy)"
}

func contestStep(v *chainState, c Config) (Step, error) {
	if v.ejectForStake && v.weight < v.minimum {
		return Step{},
			refused("the operator is being ejected because its stake of %d gwei is below the minimum of %d: raise it "+
				"with `espresso operator stake` first%s", v.weight, v.minimum, depositAdvice(v.pending))
	}
	b := new(stepBuilder)
	b.call(Contest, c.Deployment.EspressoAVS, bindings.EspressoAVSMetaData, "contestEjection", []any{v.operator},
		"contest the ejection that can be completed after block %d", v.ejection)
	if b.err != nil {
		return Step{}, b.err
	}
	return b.steps[0], nil
}
