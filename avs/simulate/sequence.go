package simulate

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/ethclient"
	"github.com/ethereum/go-ethereum/rpc"
)

// ErrUnavailable means that the Ethereum node did not simulate the calls, so it is unknown whether they would succeed.
var ErrUnavailable = errors.New("the plan could not be simulated")

// Call is one transaction of a sequence.
type Call struct {
	ethereum.CallMsg
	// Creates is the address of the contract that the transaction creates. It is nil if To is set.
	Creates *common.Address
}

// Sequence simulates each call in a block of its own and returns the gas that each one needs. It returns a *Refusal for
// the first call that would fail, and ErrUnavailable if the node cannot simulate the calls.
//
// A node limits the total gas of one request, by default to 50 million. Under the Amsterdam rules, storing the code of
// a few contracts costs more than that. If the sequence does not fit, Sequence therefore measures one call per request,
// and repeats the earlier creations in a form that does not pay for their code (see replay).
func Sequence(ctx context.Context, chain any, calls []Call) ([]uint64, error) {
	if len(calls) == 0 {
		return nil, nil
	}
	node, ok := chain.(simulator)
	if !ok {
		return nil, fmt.Errorf("%w: the client does not support eth_simulateV1", ErrUnavailable)
	}
	results, err := simulateAfter(ctx, node, calls, nil, false)
	if errors.Is(err, ErrUnavailable) && len(calls) > 1 {
		results, err = nil, nil
		for i := 0; i < len(calls) && err == nil; i++ {
			results, err = simulateLast(ctx, node, calls[:i+1], results)
		}
	}
	if err != nil {
		return nil, err
	}
	gas := make([]uint64, len(calls))
	for i, result := range results {
		gas[i] = max(result.GasUsed, result.MaxUsedGas)
	}
	return gas, nil
}

// simulateLast appends the result of the last call to those of the others. A repeated constructor still pays for the
// contracts that it creates, which can leave too little gas for a large creation. That creation is then simulated with
// only the code of the earlier contracts. A failure on that incomplete state is not reported as a Refusal.
func simulateLast(ctx context.Context, node simulator, calls []Call,
	known []ethclient.SimulateCallResult) ([]ethclient.SimulateCallResult, error) {
	results, err := simulateAfter(ctx, node, calls, known, false)
	if errors.Is(err, ErrUnavailable) && len(known) > 0 && calls[len(known)].Creates != nil {
		if results, err := simulateAfter(ctx, node, calls, known, true); err == nil {
			return results, nil
		}
	}
	return results, err
}

// simulateAfter simulates the calls in one request to the node. known holds the results of the first calls from earlier
// requests, and the other results are appended. If codeOnly is set, it does not repeat their constructors.
func simulateAfter(ctx context.Context, node simulator, calls []Call,
	known []ethclient.SimulateCallResult, codeOnly bool) ([]ethclient.SimulateCallResult, error) {
	request := make([]ethclient.SimulateBlock, len(calls))
	for i, call := range calls {
		request[i].Calls = []ethereum.CallMsg{call.CallMsg}
		request[i].StateOverrides = map[common.Address]ethereum.OverrideAccount{}
	}
	for i, result := range known {
		call := calls[i]
		if codeOnly {
			call.Data = nil
		}
		if call.Creates != nil {
			replay(&request[i], &request[i+1], call, result.ReturnValue)
		}
	}
	latest := rpc.BlockNumberOrHashWithNumber(rpc.LatestBlockNumber)
	blocks, err := node.SimulateV1(ctx, ethclient.SimulateOptions{BlockStateCalls: request}, &latest)
	switch {
	case ctx.Err() != nil:
		return nil, ctx.Err()
	case err != nil:
		return nil, fmt.Errorf("%w: eth_simulateV1: %w", ErrUnavailable, err)
	case len(blocks) != len(calls):
		return nil, fmt.Errorf("%w: eth_simulateV1 returned %d of %d blocks", ErrUnavailable, len(blocks), len(calls))
	}
	for i, block := range blocks {
		if len(block.Calls) != 1 {
			return nil, fmt.Errorf("%w: eth_simulateV1 returned %d results for a call",
				ErrUnavailable, len(block.Calls))
		}
		result := block.Calls[0]
		switch {
		case result.Status == types.ReceiptStatusSuccessful:
		case i < len(known), result.Error != nil && strings.Contains(result.Error.Message, "gas cap"):
			return nil, fmt.Errorf("%w: eth_simulateV1: %w", ErrUnavailable, reason(result))
		default:
			return nil, &Refusal{Call: i, Reason: reason(result)}
		}
		if i == len(known) {
			known = append(known, result)
		}
	}
	return known, nil
}

// replay turns a creation into a call with the same effect on the state. The block installs the creation code at the
// contract's address and calls it, which runs the constructor and writes the contract's storage. The next block
// replaces that code with the runtime code. Code that is installed by an override costs no gas.
func replay(block, next *ethclient.SimulateBlock, creation Call, runtime []byte) {
	at := *creation.Creates
	block.StateOverrides[at] = ethereum.OverrideAccount{Code: creation.Data, Nonce: 1} // a contract starts at nonce 1
	block.Calls[0].To, block.Calls[0].Data = &at, nil
	next.StateOverrides[at] = ethereum.OverrideAccount{Code: runtime}
}
