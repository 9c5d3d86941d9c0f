// Package simulate executes a sequence of transactions on the latest block without sending them, so that a plan can be
// checked before its first step is paid for. It trusts the Ethereum node, because each step is checked again when it is
// sent. avs/enroll and avs/deploy use it for dry runs. It is stateless.
package simulate

import (
	"context"
	"fmt"

	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/common/hexutil"
	"github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/ethclient"
	"github.com/ethereum/go-ethereum/rpc"

	"github.com/espresso-avs/espresso/avs/revert"
)

// Refusal is the error for a simulated call that fails. Call is the call's index.
type Refusal struct {
	Call   int
	Reason error
}

// Error returns the call's index and the reason why it fails.
func (r *Refusal) Error() string { return fmt.Sprintf("call %d: %v", r.Call, r.Reason) }

// Unwrap returns the reason why the call fails.
func (r *Refusal) Unwrap() error { return r.Reason }

// simulator is a client with eth_simulateV1. *ethclient.Client implements it, but not every node supports the method.
type simulator interface {
	SimulateV1(ctx context.Context, opts ethclient.SimulateOptions,
		block *rpc.BlockNumberOrHash) ([]ethclient.SimulateBlockResult, error)
}

var _ simulator = (*ethclient.Client)(nil)

// Run simulates the calls in sequence, and returns the gas that each one needs. It returns a *Refusal for the first
// call that fails. If the node cannot simulate, both results are nil.
func Run(ctx context.Context, chain any, calls []ethereum.CallMsg) ([]uint64, error) {
	node, ok := chain.(simulator)
	if !ok || len(calls) == 0 {
		return nil, nil
	}
	latest := rpc.BlockNumberOrHashWithNumber(rpc.LatestBlockNumber)
	blocks, err := node.SimulateV1(ctx, ethclient.SimulateOptions{BlockStateCalls: []ethclient.SimulateBlock{
		{Calls: calls}}}, &latest)
	if err != nil || len(blocks) != 1 || len(blocks[0].Calls) != len(calls) {
		return nil, ctx.Err()
	}
	gas := make([]uint64, len(calls))
	for i, result := range blocks[0].Calls {
		if result.Status != types.ReceiptStatusSuccessful {
			return nil, &Refusal{Call: i, Reason: reason(result)}
		}
		gas[i] = max(result.GasUsed, result.MaxUsedGas)
	}
	return gas, nil
}

func reason(result ethclient.SimulateCallResult) error {
	if e := result.Error; e != nil {
		if data, err := hexutil.Decode(e.Data); err == nil {
			return revert.Decode(data)
		}
		return fmt.Errorf("%s", e.Message)
	}
	return revert.Decode(result.ReturnValue)
}
