package evmnode

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/ethereum/go-ethereum/eth"
	"github.com/ethereum/go-ethereum/rpc"
)

// stateBlocks is the age of the oldest state that go-ethereum serves by default.
const stateBlocks = 128

// hideOldState makes the server reject reads of state that is more than stateBlocks old. The state stays
// in the database, because a killed process needs go-ethereum's archive mode to resume.
func (s *Server) hideOldState(backend *eth.Ethereum, apis []rpc.API) error {
	archive := rpc.NewServer()
	for _, api := range apis {
		if err := archive.RegisterName(api.Namespace, api.Service); err != nil {
			return fmt.Errorf("register the %s API: %w", api.Namespace, err)
		}
	}
	s.archive = rpc.DialInProc(archive)
	return s.Offer("eth", &pruned{archive: s.archive, backend: backend.APIBackend})
}

// pruned replaces the methods of the eth namespace that read state. It forwards their arguments as JSON, because the
// types are internal to go-ethereum.
type pruned struct {
	archive *rpc.Client
	backend *eth.EthAPIBackend
}

// rawJSON is an argument or a result. It is nil if the client left the argument out.
type rawJSON = *json.RawMessage

func (p *pruned) forward(ctx context.Context, at rawJSON, method string, args ...any) (result rawJSON, err error) {
	// go-ethereum reports an invalid or unknown block itself.
	if block := new(rpc.BlockNumberOrHash); at != nil && block.UnmarshalJSON(*at) == nil {
		head := p.backend.CurrentHeader().Number.Uint64()
		h, err := p.backend.HeaderByNumberOrHash(ctx, *block)
		if err == nil && h != nil && h.Number.Uint64()+stateBlocks < head {
			return nil, fmt.Errorf("historical state %x is not available", h.Root)
		}
	}
	err = p.archive.CallContext(ctx, &result, method, args...)
	return result, err
}

// Call is eth_call.
func (p *pruned) Call(ctx context.Context, call, at, state, block rawJSON) (rawJSON, error) {
	return p.forward(ctx, at, "eth_call", call, at, state, block)
}

// EstimateGas is eth_estimateGas.
func (p *pruned) EstimateGas(ctx context.Context, call, at, state, block rawJSON) (rawJSON, error) {
	return p.forward(ctx, at, "eth_estimateGas", call, at, state, block)
}

// SimulateV1 is eth_simulateV1.
func (p *pruned) SimulateV1(ctx context.Context, calls, at rawJSON) (rawJSON, error) {
	return p.forward(ctx, at, "eth_simulateV1", calls, at)
}

// GetBalance is eth_getBalance.
func (p *pruned) GetBalance(ctx context.Context, account, at rawJSON) (rawJSON, error) {
	return p.forward(ctx, at, "eth_getBalance", account, at)
}

// GetCode is eth_getCode.
func (p *pruned) GetCode(ctx context.Context, account, at rawJSON) (rawJSON, error) {
	return p.forward(ctx, at, "eth_getCode", account, at)
}

// GetTransactionCount is eth_getTransactionCount.
func (p *pruned) GetTransactionCount(ctx context.Context, account, at rawJSON) (rawJSON, error) {
	return p.forward(ctx, at, "eth_getTransactionCount", account, at)
}

// GetStorageAt is eth_getStorageAt.
func (p *pruned) GetStorageAt(ctx context.Context, account, key, at rawJSON) (rawJSON, error) {
	return p.forward(ctx, at, "eth_getStorageAt", account, key, at)
}

// GetProof is eth_getProof.
func (p *pruned) GetProof(ctx context.Context, account, keys, at rawJSON) (rawJSON, error) {
	return p.forward(ctx, at, "eth_getProof", account, keys, at)
}
