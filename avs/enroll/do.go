package enroll

import (
	"context"
	"fmt"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/poster"
)

// Do executes a one-time action, such as a withdrawal, which would be repeated if it were planned again. It calls plan
// once, with the call options for one block, and sends each step once, in order. If Config.Sender has the record of an
// interrupted run, Do completes that run's plan instead of making a new one. With broadcast false, it only simulates
// the plan.
func (o *Operator) Do(ctx context.Context, broadcast bool, plan func(opts *bind.CallOpts) ([]Step, error)) ([]Step,
	error) {
	sender := o.sender(broadcast)
	var call poster.Call
	steps, err := poster.Plan(ctx, sender, "steps", func() ([]Step, error) {
		opts, err := o.pinBlock(ctx)
		if err != nil {
			return nil, err
		}
		call = o.planned()
		steps, err := plan(opts)
		if err != nil || len(steps) == 0 {
			return nil, err
		}
		return steps, o.simulate(ctx, steps)
	})
	if err != nil || !broadcast {
		return steps, err
	}
	for i := range steps {
		call.ID = fmt.Sprint("step ", i)
		if err := o.doStep(ctx, sender, &steps[i], call); err != nil {
			return steps[:i], fmt.Errorf("%s: %w", steps[i].Text, err)
		}
		call.Nonce = nil // The sender tracks the following nonces itself.
	}
	return steps, nil
}

// NewStep returns a step for Do that calls a contract's method. text and a are formatted into the step's description.
func NewStep(kind Kind, to common.Address, contract *bind.MetaData, method string, args []any, text string,
	a ...any) (Step, error) {
	b := new(stepBuilder)
	b.call(kind, to, contract, method, args, text, a...)
	if b.err != nil {
		return Step{}, b.err
	}
	return b.steps[0], nil
}
