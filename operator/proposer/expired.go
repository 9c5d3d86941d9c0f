package proposer

import (
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/mempool/batch"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/batches"
)

var _ batches.Requeuer = (*Pool)(nil)

// Requeue implements batches.Requeuer. It holds the transactions back until a block of term e is indexed. Until then
// they may be final without this node knowing it, and a leader that has skipped their blocks would order them again.
func (p *Pool) Requeue(e types.Epoch, expired []types.Hash, orphans []payload.Transaction) {
	for _, tx := range orphans {
		h := tx.Hash()
		p.mu.Lock()
		if p.rejectIfDecided(h) == nil && p.value.AddReserved(tx, h, mempool.Lane{}) == nil { // Others also have it.
			p.value.MarkBatched([]types.Hash{h})
		}
		p.mu.Unlock()
	}
	p.mu.Lock()
	if len(orphans) > 0 {
		p.sharedBefore = p.value.Arrived()
	}
	for _, h := range expired {
		if p.value.Has(h) {
			p.expired[e] = append(p.expired[e], h)
		}
	}
	p.reclaimExpired()
	p.mu.Unlock()
	p.notifyWatchers()
}

// releaseExpired records that all blocks before epoch e are indexed, so that Requeue does not wait for a block of e.
func (p *Pool) releaseExpired(e types.Epoch) {
	p.mu.Lock()
	changed := p.readBefore < e
	p.readBefore = max(p.readBefore, e)
	p.reclaimExpired()
	p.mu.Unlock()
	if changed {
		p.notifyWatchers()
	}
}

// reclaimExpired releases the transactions that Requeue need no longer hold back. The caller must hold mu.
func (p *Pool) reclaimExpired() {
	for e, txs := range p.expired {
		if !batch.Precedes(batch.Later(p.settledTerm(), p.readBefore), e) {
			p.value.Reclaim(txs)
			delete(p.expired, e)
			notify(p.aged)
		}
	}
}

// HasSettledIn reports whether a block of a term (see batch.Term), or of a later one, has been indexed since startup.
func (p *Pool) HasSettledIn(term types.Epoch) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return !batch.Precedes(p.settledTerm(), term)
}

// settledTerm returns the term that the latest indexed block has if there are hubs. The caller must hold mu.
func (p *Pool) settledTerm() types.Epoch {
	return batch.Term(p.settledThrough.Epoch, committee.DrawOf(p.settledThrough.Era))
}
