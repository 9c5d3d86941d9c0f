package proposer

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/batches"
)

// Pool shares the mempool between the API, the builder, the offers and the batches. mu guards the fields below it;
// every watcher's channel holds a token when there may be something to take.
//
// A transaction goes the short way first: to whoever leads next. One that is still here after a few leaders, or after a
// while, goes into a certified batch, so that the loss of this node, or leaders that leave it out, no longer matter
// (docs/adr/0005-reliable-mempool.md). It is never on both ways.
type Pool struct {
	watchers []chan struct{}
	aged     chan struct{} // holds a token when there may be something to lend
	chain    batches.Chain
	settles  atomic.Uint64 // how often decided transactions were dropped; written under mu

	mu          sync.Mutex
	value       *mempool.Pool
	batchBefore uint64     // what arrived before goes into batches
	crowded     bool       // more than a payload waited at the last tick
	ticks       []poolTick // of the last ticks, oldest first
}

// poolTick is where the pool and the chain were at a tick.
type poolTick struct{ arrived, views uint64 }

const (
	ticksPerTimeout = 32 // of a view timeout
	leaderChances   = 4  // views: leaders that could have ordered what goes into a batch
	maxTicks        = 4  // ticks after which it goes, however few leaders there were
)

var _ batches.Pool = (*Pool)(nil)

// NewPool is empty. It needs no memory of decided transactions: chain has them before SettleSlots is told.
func NewPool(l mempool.Limits, chain batches.Chain) *Pool {
	return &Pool{value: mempool.New(l), chain: chain, aged: make(chan struct{}, 1)}
}

// watch adds a watcher; it is called while the node is wired, before anything is added.
func (p *Pool) watch() <-chan struct{} {
	c := make(chan struct{}, 1)
	p.watchers = append(p.watchers, c)
	return c
}

// Add takes a transaction with its hash, or says with a *mempool.Refusal why not.
func (p *Pool) Add(tx payload.Transaction, h types.Hash) error {
	settles := p.settles.Load()
	err := p.refuseDecided(h) // may read the disk, so others do not wait for it
	if err != nil {
		return err
	}
	p.mu.Lock()
	if p.settles.Load() != settles { // if it was among those, nobody would drop it any more
		err = p.refuseDecided(h)
	}
	if err == nil {
		err = p.value.AddHashed(tx, h)
	}
	p.mu.Unlock()
	if err == nil {
		p.notifyWatchers()
	}
	return err
}

func (p *Pool) refuseDecided(tx types.Hash) error {
	decided, err := p.chain.Decided([]types.Hash{tx})
	if len(decided) > 0 {
		return &mempool.Refusal{Reason: mempool.Decided}
	}
	return err
}

// Waits says that a transaction is here and not decided yet.
func (p *Pool) Waits(tx types.Hash) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.value.Has(tx)
}

func (p *Pool) notifyWatchers() {
	for _, c := range p.watchers {
		notify(c)
	}
}

func notify(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// Aged holds a token when there may be something to lend to batches.
func (p *Pool) Aged() <-chan struct{} { return p.aged }

// run makes what waits old, as long as this node makes batches. A batch costs every operator a signature, a write and
// several messages, and the slower the chain is for its load or its size, the more transactions would need one that the
// next leader orders anyway: so views count, and time where there are none.
func (p *Pool) run(ctx context.Context, timeout time.Duration, limit int,
	at func() (views uint64, batching bool)) error {
	ticker := time.NewTicker(timeout / ticksPerTimeout)
	defer ticker.Stop()
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-ticker.C:
		}
		if views, batching := at(); p.advance(views, batching, limit) {
			notify(p.aged)
		}
	}
}

// advance is a tick; limit is the bytes of a payload. It says whether something waits.
func (p *Pool) advance(views uint64, batching bool, limit int) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.crowded = batching && p.value.Bytes() > limit
	if !batching {
		p.batchBefore, p.ticks = 0, nil // everything goes to leaders
		return false
	}
	for len(p.ticks) > 0 && (views-p.ticks[0].views >= leaderChances || len(p.ticks) >= maxTicks) {
		p.batchBefore, p.ticks = p.ticks[0].arrived, p.ticks[1:]
	}
	if p.crowded { // no leader has room for it, and to wait for one would leave its blocks half empty
		p.batchBefore, p.ticks = p.value.Arrived(), nil
	}
	p.ticks = append(p.ticks, poolTick{p.value.Arrived(), views})
	return p.value.Ready() > 0
}

// take marks transactions for this node's own proposal at slot.
func (p *Pool) take(slot types.Slot, limit int) ([]payload.Transaction, []types.Hash) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.value.TakeHashed(slot, limit)
}

// takeToForward marks young transactions for another one's proposal at slot.
func (p *Pool) takeToForward(slot types.Slot, limit, count int) ([]payload.Transaction, []types.Hash) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.value.TakeToForward(slot, limit, count, p.batchBefore)
}

// Lend implements batches.Pool: old transactions.
func (p *Pool) Lend(limit, count int) ([]payload.Transaction, []types.Hash) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.crowded { // else what came since the last tick would be missing from a full batch
		p.batchBefore, p.ticks = p.value.Arrived(), nil
	}
	return p.value.Lend(limit, count, p.batchBefore)
}

// Fills implements batches.Pool.
func (p *Pool) Fills(limit, count int) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.value.ReadySize() >= limit || p.value.Ready() >= count
}

// MarkBatched implements batches.Pool.
func (p *Pool) MarkBatched(txs []types.Hash) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.value.MarkBatched(txs)
}

// Reclaim implements batches.Pool.
func (p *Pool) Reclaim(txs []types.Hash) {
	p.mu.Lock()
	p.value.Reclaim(txs)
	p.mu.Unlock()
	p.notifyWatchers()
}

// Restore implements batches.Pool. What is here already, decided or too much is passed over: others have it too.
func (p *Pool) Restore(tx payload.Transaction) { _ = p.Add(tx, tx.Hash()) }

// SettleSlots tells the fate of everything that slots up to through took: the decided ones are done, the others wait
// again.
func (p *Pool) SettleSlots(decided []types.Hash, through types.Rank) {
	p.mu.Lock()
	p.settles.Add(1)
	p.value.Drop(decided)
	p.value.ReturnUndecided(through)
	ready := p.value.Ready()
	p.mu.Unlock()
	if ready > 0 {
		p.notifyWatchers()
	}
}

// release gives back what an offer for slot took and nobody kept; other offers for that slot may have been kept.
func (p *Pool) release(slot types.Slot, txs []types.Hash) {
	p.mu.Lock()
	p.value.Release(slot, txs)
	p.mu.Unlock()
	p.notifyWatchers()
}

func (p *Pool) ready() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.value.Ready() > 0
}

// Settled is what the transactions counted that were accepted here and are decided.
func (p *Pool) Settled() uint64 {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.value.Settled()
}

// Size is the number of transactions and what they count.
func (p *Pool) Size() (count, bytes int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.value.Len(), p.value.Bytes()
}
