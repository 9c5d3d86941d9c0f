package txplan

import (
	"context"
	"fmt"

	"github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/avs/poster"
)

// Run calls plan, simulates the calls of its result, and sends them in order if the account has a Sender. It stores
// each call's gas and receipt in the result. If an interrupted run has begun the plan with this name, Run completes
// that plan instead of calling plan. T must survive a JSON round trip.
func Run[T any](ctx context.Context, a Account, name string, plan func() (T, error), calls func(T) []*Call) (T, error) {
	result, err := poster.Plan(ctx, a.Sender, name, func() (T, error) {
		result, err := plan()
		if err != nil {
			return result, err
		}
		return result, a.estimateAll(ctx, calls(result))
	})
	if err != nil || a.Sender == nil {
		return result, err
	}
	announce := func(tx *types.Transaction) { a.Notef("sent %s …", tx.Hash()) }
	for _, call := range calls(result) {
		if call.Receipt, err = a.Send(ctx, *call, announce); err != nil {
			return result, fmt.Errorf("%s: %w", call.Step().Text, err)
		}
		call.Gas = call.Receipt.GasUsed
	}
	return result, nil
}

func (a Account) estimateAll(ctx context.Context, calls []*Call) error {
	for _, call := range calls {
		if call.Dependent {
			continue
		}
		if err := a.estimate(ctx, call); err != nil {
			return fmt.Errorf("%s: %w", call.Step().Text, err)
		}
	}
	return nil
}

// Request is a plan of one call. Checks of the chain's state belong in Encode, because a resumed run skips it.
type Request struct {
	Text   string
	Encode Encoder
}

// RunOne is like Run, for a plan of one call.
func (a Account) RunOne(ctx context.Context, r Request) (*Call, error) {
	const name = "call"
	plan := func() (*Call, error) {
		call, err := a.Encode(ctx, r.Encode)
		return &call, err
	}
	return Run(ctx, a, name, plan, func(call *Call) []*Call {
		call.Name, call.Text = name, r.Text
		return []*Call{call}
	})
}
