package proposer

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/optional"
	"github.com/espresso-avs/espresso/operator/batches"
)

// Pool is the mempool that the API, the payload builder, the forwarder and the batch exchange share. It is safe for
// concurrent use. The mutex guards the fields below it.
//
// On fast links, a transaction is first forwarded to the next leader. If it is still pending after a few views or a
// timeout, it goes into a certified batch. It then survives the loss of this node, and leaders cannot censor it
// (docs/adr/0005-reliable-mempool.md). On slow links, it goes into a batch immediately (see route). A transaction only
// takes both paths at the same time if it is overdue (see resender).
type Pool struct {
	watchers []chan struct{}
	aged     chan struct{} // Holds a token if transactions may have waited long enough to go into a batch.
	chain    batches.Chain
	settles  atomic.Uint64 // Counts the calls of SettleSlots. It is written under mu.
	// isBlind reports whether the transactions may be in blocks that neither this node nor the leaders have indexed.
	// The pool then passes none of them to other operators. It is only set during setup.
	isBlind func() bool
	// completeFrom is Config.CompleteFrom. It is only set during setup.
	completeFrom func() types.Height

	mu          sync.Mutex
	value       *mempool.Pool
	route       route
	batchBefore uint64     // Transactions with a lower arrival number are batched instead of forwarded.
	overfull    bool       // Set if more than one payload's worth was pending at the last age check.
	ticks       []poolTick // The most recent checks of the transactions' age, oldest first.

	ages           pendingAges
	settledThrough types.Rank                   // The view of the latest indexed block.
	expired        map[types.Epoch][]types.Hash // By term. See Requeue.
	readBefore     types.Epoch                  // See releaseExpired.
	sharedBefore   uint64                       // See HoldsShared. It is an arrival number.
	receiving      int                          // The number of running calls of Receive.
}

// poolTick records how many transactions had arrived and how many views had passed at one of the pool's periodic age
// checks.
type poolTick struct{ arrived, views uint64 }

const (
	ticksPerTimeout = 32 // How often per view timeout the pool checks the age of its transactions.
	leaderChances   = 4  // After this many views, a pending transaction is replicated in a batch.
	maxTicks        = 4  // A pending transaction is also replicated in a batch after this many age checks.
)

var _ batches.Pool = (*Pool)(nil)

// NewPool returns an empty pool. It looks up decided transactions in chain, which must contain them before SettleSlots
// is called.
func NewPool(l mempool.Limits, chain batches.Chain) *Pool {
	return &Pool{value: mempool.New(l), chain: chain, aged: make(chan struct{}, 1),
		expired: map[types.Epoch][]types.Hash{}, isBlind: func() bool { return false },
		completeFrom: func() types.Height { return 0 }}
}

// watch returns a channel that holds a token whenever the pool may have new transactions. It must only be called during
// setup.
func (p *Pool) watch() <-chan struct{} {
	c := make(chan struct{}, 1)
	p.watchers = append(p.watchers, c)
	return c
}

// Add adds a transaction with hash h. It returns a *mempool.Refusal if the transaction is rejected.
func (p *Pool) Add(tx payload.Transaction, h types.Hash) error {
	return p.AddReserved(tx, h, mempool.Lane{})
}

// AddReserved is like Add, but puts the transaction into the lane of a reservation, unless the lane is zero. A
// collector treats a reserved transaction as free data, so it only gets one from a node that cannot create batches.
func (p *Pool) AddReserved(tx payload.Transaction, h types.Hash, lane mempool.Lane) error {
	settles := p.settles.Load()
	err := p.rejectIfDecided(h) // This may read the disk, so it runs outside the lock.
	if err != nil {
		return err
	}
	p.mu.Lock()
	// Check again if blocks were decided since the first check. A transaction that is added after its block would never
	// be removed from the pool.
	if p.settles.Load() != settles {
		err = p.rejectIfDecided(h)
	}
	if err == nil {
		err = p.value.AddReserved(tx, h, lane)
	}
	if err == nil && (p.route == routeBatch || p.route == routeCollector && lane.Rate > 0) {
		notify(p.aged)
	}
	p.mu.Unlock()
	if err == nil {
		p.notifyWatchers()
	}
	return err
}

func (p *Pool) rejectIfDecided(tx types.Hash) error {
	decided, err := p.chain.Decided([]types.Hash{tx})
	if len(decided) > 0 {
		return &mempool.Refusal{Reason: mempool.Decided}
	}
	return err
}

// Waits reports whether a transaction is pending in the pool.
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

// Aged returns a channel that holds a token if transactions may have been pending for long enough to be replicated in a
// batch.
func (p *Pool) Aged() <-chan struct{} { return p.aged }

// run periodically makes transactions that have been pending for too long eligible for a certified batch. It does not
// do so while batching is off.
//
// A batch costs every operator a signature, a write and several messages. Age is therefore counted mainly in views.
// With a purely time-based limit, a slow chain would batch many transactions that the next leader would order anyway.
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

// advance performs one periodic check of the transactions' age, and reports whether transactions are pending while
// batching is on. The limit is the maximum payload size.
func (p *Pool) advance(views uint64, batching bool, limit int) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.overfull = batching && p.value.Bytes() > limit
	if !batching {
		p.batchBefore, p.ticks = 0, nil // Without batching, all transactions are forwarded to leaders.
		return false
	}
	for len(p.ticks) > 0 && (views-p.ticks[0].views >= leaderChances || len(p.ticks) >= maxTicks) {
		p.batchBefore, p.ticks = p.ticks[0].arrived, p.ticks[1:]
	}
	if p.overfull { // No single leader can take the backlog, so batch it now to keep blocks full.
		p.batchBefore, p.ticks = p.value.Arrived(), nil
	}
	p.ticks = append(p.ticks, poolTick{p.value.Arrived(), views})
	return p.value.Ready() > 0
}

// setRoute sets where the pending transactions go.
func (p *Pool) setRoute(r route) {
	p.mu.Lock()
	changed := p.route != r
	if p.route = r; changed {
		p.sharedBefore = p.value.Arrived()
	}
	p.mu.Unlock()
	if changed {
		notify(p.aged)
		p.notifyWatchers()
	}
}

// goesIntoBatch reports whether new transactions go straight into this node's next batch.
func (p *Pool) goesIntoBatch() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.route == routeBatch
}

// takeForCollector lends transactions to a collector, if that is their route. It takes up to limit bytes. Reserved and
// larger transactions stay for this node's own batch, unless all is set.
func (p *Pool) takeForCollector(limit, count int, all bool) ([]payload.Transaction, []types.Hash) {
	if p.isBlind() {
		return nil, nil
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.route != routeCollector {
		return nil, nil
	}
	if !all {
		return p.value.LendFree(limit, count)
	}
	txs, hashes := p.value.Lend(maxForwardBytes, 1, p.value.Arrived())
	more, moreHashes := p.value.Lend(limit-totalSize(txs), count-1, p.value.Arrived())
	return append(txs, more...), append(hashes, moreHashes...)
}

// take reserves transactions for this node's own proposal in a view, unless their route is a batch. A fallback era has
// no leader that could be sent the overdue transactions, so the result then starts with copies of those.
func (p *Pool) take(slot types.Slot, limit int) (txs []payload.Transaction, hashes []types.Hash) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !slot.Era.Steady() {
		txs, hashes, _ = p.value.Peek(0, p.ages.overdueBefore, min(limit, resendBytes), maxForwardTxs)
	}
	if p.route != routeLeader {
		return txs, hashes
	}
	taken, takenHashes := p.value.TakeHashed(slot, limit-totalSize(txs))
	return append(txs, taken...), append(hashes, takenHashes...)
}

// takeToForward reserves recent transactions for another leader's proposal in a view.
func (p *Pool) takeToForward(slot types.Slot, limit, count int) ([]payload.Transaction, []types.Hash) {
	if p.isBlind() {
		return nil, nil
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.route != routeLeader {
		return nil, nil
	}
	return p.value.TakeToForward(slot, limit, count, p.batchBefore)
}

// Lend implements batches.Pool. It returns the transactions whose route is a batch, or that have been pending for too
// long.
func (p *Pool) Lend(limit, count int) ([]payload.Transaction, []types.Hash) {
	if p.isBlind() {
		return nil, nil
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.route == routeCollector {
		return p.value.LendReserved(limit, count)
	}
	if p.overfull || p.route == routeBatch { // Include the transactions that arrived since the last age check.
		p.batchBefore, p.ticks = p.value.Arrived(), nil
	}
	return p.value.Lend(limit, count, p.batchBefore)
}

var _ optional.ReservingPool = (*Pool)(nil)

// LendReserved is like Lend, but only returns reserved transactions, and none whose route is the leader.
func (p *Pool) LendReserved(limit, count int) ([]payload.Transaction, []types.Hash) {
	if p.isBlind() {
		return nil, nil
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.route == routeLeader {
		return nil, nil
	}
	return p.value.LendReserved(limit, count)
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

// Restore implements batches.Pool. It ignores a transaction that the pool rejects, because other operators also have
// it.
func (p *Pool) Restore(tx payload.Transaction) { _ = p.Add(tx, tx.Hash()) }

// SettleSlots removes the decided transactions. All other transactions that were reserved for proposals up to and
// including the view through become pending again.
func (p *Pool) SettleSlots(decided []types.Hash, through types.Rank) {
	p.mu.Lock()
	p.settles.Add(1)
	if p.settledThrough.Less(through) {
		p.settledThrough = through
	}
	p.value.Drop(decided)
	p.value.ReturnUndecided(through)
	p.reclaimExpired()
	ready := p.value.Ready()
	p.mu.Unlock()
	if ready > 0 {
		p.notifyWatchers()
	}
}

// hasSettled reports whether the pool has been told about the blocks up to a view.
func (p *Pool) hasSettled(view types.Rank) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return !p.settledThrough.Less(view)
}

// release makes forwarded transactions pending again after a leader did not accept them. Other transactions that are
// reserved for that view stay reserved.
func (p *Pool) release(slot types.Slot, txs []types.Hash) {
	p.mu.Lock()
	p.value.Release(slot, txs)
	p.mu.Unlock()
	p.notifyWatchers()
}

// ready reports whether transactions are waiting for a leader.
func (p *Pool) ready() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.route == routeLeader && p.value.Ready() > 0
}

// Settled returns the total size, as counted toward the pool's limits, of the transactions that this pool accepted and
// that were decided.
func (p *Pool) Settled() uint64 {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.value.Settled()
}

// BytesAhead returns how many of the pending bytes a new transaction would wait for. See mempool.Pool.BytesAhead.
func (p *Pool) BytesAhead(ns types.NamespaceID, size int) int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.value.BytesAhead(ns, size)
}

// Size returns the number of transactions in the pool, and their size in bytes as counted toward the pool's limits.
func (p *Pool) Size() (count, bytes int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.value.Len(), p.value.Bytes()
}
