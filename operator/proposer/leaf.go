package proposer

import (
	"github.com/espresso-avs/espresso/core/mempool/batch"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
)

// Watch returns a channel that holds a token whenever the pool may have new transactions. It must only be called during
// setup.
func (p *Pool) Watch() <-chan struct{} { return p.watch() }

// HoldsShared reports whether the pool has a transaction that it got before the node became a leaf, from a peer or from
// an expired batch. It counts all earlier transactions too.
func (p *Pool) HoldsShared() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.receiving > 0 || p.value.Len() > 0 && (p.route != routeHubs || p.value.Oldest() < p.sharedBefore)
}

// IsBlind reports whether the pool holds back its transactions, because the node's index lags behind that of the hubs.
func (p *Pool) IsBlind() bool { return p.isBlind() }

// LendToHub hands out the reserved or the free transactions that a leaf sends to a hub next. It returns up to count
// transactions with limit bytes, or one that is larger. They stay in the pool until SettleSlots or Reclaim.
func (p *Pool) LendToHub(reserved bool, limit, count int) ([]payload.Transaction, []types.Hash) {
	p.mu.Lock()
	defer p.mu.Unlock()
	lend := p.value.LendFree
	if reserved {
		lend = p.value.LendReserved
	}
	txs, hashes := lend(batch.MaxBytes, 1)
	more, moreHashes := lend(limit-totalSize(txs), count-1)
	return append(txs, more...), append(hashes, moreHashes...)
}
