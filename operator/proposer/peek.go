package proposer

import (
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
)

// Arrived returns the number of transactions that the pool has accepted, which is the arrival number of the next one.
func (p *Pool) Arrived() uint64 {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.value.Arrived()
}

// PeekOldest returns the oldest pending transactions with an arrival number below before, even if they are lent. It
// returns up to count transactions with limit bytes, or one that is larger.
func (p *Pool) PeekOldest(before uint64, limit, count int) ([]payload.Transaction, []types.Hash) {
	p.mu.Lock()
	defer p.mu.Unlock()
	txs, hashes, _ := p.value.Peek(0, before, limit, count)
	return txs, hashes
}
