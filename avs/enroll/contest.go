package enroll

import (
	"context"
	"fmt"

	"github.com/espresso-avs/espresso/contracts/bindings"
)

// Contest ends an ejection that somebody has started, by saying that the operator is there; with broadcast false it
// only says what that takes. One for too little stake ends only with the stake. Without an ejection there is nothing to
// do.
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

func contestStep(v *chainState, c Config) (Step, error) {
	if v.ejectForStake && v.weight < v.minimum {
		return Step{},
			refused("the stake weighs %d gwei and the AVS asks for %d: raise it with `espresso operator stake` "+
				"first, that is what the ejection is for", v.weight, v.minimum)
	}
	b := new(stepBuilder)
	b.call(Contest, c.Deployment.EspressoAVS, bindings.EspressoAVSMetaData, "contestEjection", []any{v.operator},
		"contest the ejection that could happen after block %d", v.ejection)
	if b.err != nil {
		return Step{}, b.err
	}
	return b.steps[0], nil
}
