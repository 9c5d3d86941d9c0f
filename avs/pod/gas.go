package pod

import (
	"context"
	"math/big"

	"github.com/ethereum/go-ethereum"
)

// The gas of a deposit or a request depends on how many others are mined before it, which an estimate cannot know.
const (
	// depositSpareGas covers all 32 levels of the deposit contract's Merkle tree, and one new storage slot. A deposit
	// hashes one level for each trailing zero bit of the new deposit count.
	depositSpareGas = 32*4_500 + newSlotGas
	// requestSpareGas covers a place in a system contract's queue that no earlier request has used.
	requestSpareGas = 4 * newSlotGas
	newSlotGas      = 20_000
)

// spareGas returns the gas that a step can need in addition to its estimate, because of other accounts' transactions.
func (p *Pod) spareGas(s *Step) uint64 {
	switch s.Kind {
	case Stake:
		return depositSpareGas
	case Exit, Compound, Consolidate: // The step carries the highest fee once for each request.
		return requestSpareGas * new(big.Int).Div(s.Value.Int(), p.cfg.MaxRequestFee).Uint64()
	default:
		return 0
	}
}

// gasLimit returns the gas limit of a step that needs spare gas. It returns 0 for other steps and if the estimate
// fails. The transaction manager then makes its own estimate, and explains a failure.
func (p *Pod) gasLimit(ctx context.Context, s *Step) uint64 {
	spare := p.spareGas(s)
	if spare == 0 {
		return 0
	}
	gas, err := p.chain.EstimateGas(ctx,
		ethereum.CallMsg{From: p.cfg.Wallet.Address, To: &s.To, Data: s.Data, Value: s.Value.Int()})
	if err != nil {
		return 0
	}
	return gas + gas/4 + spare
}
