package enroll

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/ethereum/go-ethereum"

	"github.com/espresso-avs/espresso/avs/simulate"
)

// simulate runs a plan's transactions in sequence, up to the first step that waits for a delay, and fills in their gas.
// It returns the first revert. If the node cannot simulate, the steps keep their typical gas.
func (o *Operator) simulate(ctx context.Context, steps []Step) error {
	for i := range steps {
		if steps[i].Kind == Wait {
			steps[i].Seconds = uint64(durationOf(steps[i].Blocks, o.blockTime(ctx)) / time.Second)
		}
	}
	var calls []ethereum.CallMsg
	for i := range steps {
		if steps[i].Kind == Wait {
			break
		}
		calls = append(calls, ethereum.CallMsg{From: o.cfg.Wallet.Address, To: &steps[i].To, Data: steps[i].Data})
	}
	gas, err := simulate.Run(ctx, o.chain, calls)
	var refusal *simulate.Refusal
	if errors.As(err, &refusal) {
		return fmt.Errorf("%s would revert: %w", steps[refusal.Call].Text, refusal.Reason)
	}
	for i := range gas {
		steps[i].Gas, steps[i].Simulated = gas[i], true
	}
	return err
}
