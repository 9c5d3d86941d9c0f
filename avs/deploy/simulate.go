package deploy

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/revert"
	"github.com/espresso-avs/espresso/avs/simulate"
	"github.com/espresso-avs/espresso/internal/eth/gaslimit"
)

// Simulate runs the steps on the Ethereum node without sending them, and fills in their gas limits. It returns an error
// if a step would fail. The error is simulate.ErrUnavailable if the node cannot simulate the steps.
func Simulate(ctx context.Context, backend Backend, from common.Address, steps []Step) error {
	if len(steps) == 0 {
		return nil
	}
	head, err := backend.HeaderByNumber(ctx, nil)
	if err != nil {
		return fmt.Errorf("read the head block: %w", err)
	}
	calls := make([]simulate.Call, len(steps))
	for i, s := range steps {
		calls[i] = simulate.Call{CallMsg: ethereum.CallMsg{From: from, To: s.To, Data: s.Data}, Creates: s.At}
	}
	gas, err := simulate.Sequence(ctx, backend, calls)
	if errors.Is(err, simulate.ErrUnavailable) && len(steps) == 1 { // a single step needs only eth_estimateGas
		gas = []uint64{0}
		if gas[0], err = backend.EstimateGas(ctx, calls[0].CallMsg); err != nil {
			return fmt.Errorf("estimate the gas of %q: %w", steps[0].Name, revert.Explain(err))
		}
	}
	var refusal *simulate.Refusal
	if errors.As(err, &refusal) {
		return fmt.Errorf("%s would fail: %w", steps[refusal.Call].Name, withGasAdvice(refusal.Reason, head.GasLimit))
	}
	for i := range gas {
		if limit := gaslimit.Cap(head); gas[i] > limit {
			return fmt.Errorf("%s needs %d gas, but a transaction on this chain may use at most %d",
				steps[i].Name, gas[i], limit)
		}
		steps[i].Gas, steps[i].Simulated = gaslimit.WithMargin(gas[i], head), true
	}
	return err
}

// withGasAdvice adds the likely cause to an error about a lack of gas.
func withGasAdvice(err error, blockLimit uint64) error {
	if !strings.Contains(err.Error(), "out of gas") {
		return err
	}
	return fmt.Errorf("%w (the chain's block gas limit of %d may be too low)", err, blockLimit)
}
