package mempool

import (
	"container/heap"
	"math"
	"slices"

	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
)

// Overhead is the number of bytes that each transaction is charged for its bookkeeping, in addition to its data. It
// ensures that empty and tiny transactions also fill the pool.
const Overhead = 128

// Limits holds the capacity limits of a pool. Bytes and NamespaceBytes include Overhead.
type Limits struct {
	Bytes          int // Total size of all free transactions. Reserved ones have the same limit again.
	NamespaceBytes int // Total size of one namespace's transactions.
	// TxBytes is the maximum data size of one transaction. It must fit in one call to Take, or the namespace would
	// stall.
	TxBytes int
	Decided int // Number of finalized transaction hashes to remember.
}

// DefaultLimits returns the limits for a node: 256 MiB in total, and 256 KiB per transaction.
func DefaultLimits() Limits {
	return Limits{Bytes: 256 << 20, NamespaceBytes: 128 << 20, TxBytes: 256 << 10, Decided: 1 << 20}
}

// Pool holds pending transactions. Create it with New.
type Pool struct {
	limits    Limits
	entries   Records[entry]
	queues    map[types.NamespaceID]*queue
	waiting   fairQueue               // Queues that have transactions to take.
	inFlight  map[types.Slot][]*entry // Taken transactions, by the slot of their proposal.
	lanes     lanes
	bytes     int
	readySize int // Payload size of all queued transactions.
	settled   uint64
	arrived   uint64
	// maxServed is the highest fair queuing counter (queue.served) of any queue at the time it was selected.
	maxServed uint64

	arrivals      []*entry // All transactions, oldest first. Dropped ones are removed lazily by trimArrivals.
	acceptedBytes uint64   // The cumulative size, including Overhead, of all accepted transactions.
}

// entry is one transaction in the pool.
type entry struct {
	tx    payload.Transaction
	hash  types.Hash
	seq   uint64 // order of arrival
	state state
	queue *queue
	// acceptedBytes is the value of Pool.acceptedBytes after this transaction was added.
	acceptedBytes uint64
}

type state uint8

const (
	queued state = iota
	inFlight
	lent    // Handed out for a batch, until it is finalized or requeued.
	dropped // Removed from the pool, but possibly still listed in its queue.
)

func (e *entry) cost() int { return len(e.tx.Data) + Overhead }

// New returns an empty pool.
func New(l Limits) *Pool {
	return &Pool{
		limits:   l,
		entries:  NewRecords[entry](l.Decided),
		queues:   map[types.NamespaceID]*queue{},
		inFlight: map[types.Slot][]*entry{},
	}
}

// Add queues a transaction, or rejects it with a *Refusal. It returns the transaction's hash in both cases. The pool
// retains tx.Data, which must not be modified afterward.
func (p *Pool) Add(tx payload.Transaction) (types.Hash, error) {
	hash := tx.Hash()
	return hash, p.AddHashed(tx, hash)
}

// AddHashed is like Add, for callers that compute the hash before they lock the pool.
func (p *Pool) AddHashed(tx payload.Transaction, hash types.Hash) error {
	if err := p.checkNew(tx, hash); err != nil {
		return err
	}
	if err := p.checkCapacity(tx.Namespace, len(tx.Data)+Overhead); err != nil {
		return err
	}
	p.enqueue(tx, hash, p.queueOf(tx.Namespace))
	return nil
}

// checkNew returns a *Refusal if a transaction is too large or already known.
func (p *Pool) checkNew(tx payload.Transaction, hash types.Hash) error {
	if len(tx.Data) > p.limits.TxBytes {
		return reject(TooLarge, len(tx.Data), p.limits.TxBytes)
	}
	if waits, decided := p.entries.Get(hash); waits != nil {
		return reject(Duplicate, 0, 0)
	} else if decided {
		return reject(Decided, 0, 0)
	}
	return nil
}

func (p *Pool) enqueue(tx payload.Transaction, hash types.Hash, q *queue) {
	e := &entry{tx: tx, hash: hash, seq: p.arrived, queue: q}
	p.arrived++
	p.acceptedBytes += uint64(e.cost())
	e.acceptedBytes = p.acceptedBytes
	p.arrivals = append(p.arrivals, e)
	p.entries.Set(hash, e)
	p.bytes += e.cost()
	p.readySize += tx.Size()
	q.bytes += e.cost()
	q.entries = append(q.entries, e)
	p.updateQueue(q)
}

// checkCapacity returns a *Refusal if namespace ns cannot add cost more bytes.
func (p *Pool) checkCapacity(ns types.NamespaceID, cost int) error {
	free := p.limits.Bytes - (p.bytes - p.lanes.bytes)
	if cost > free {
		return reject(Full, p.bytes-p.lanes.bytes, p.limits.Bytes)
	}
	held := cost
	if q := p.queues[ns]; q != nil {
		held += q.bytes
	}
	if limit := min(p.limits.NamespaceBytes, free); held > limit {
		return reject(NamespaceFull, held-cost, limit)
	}
	return nil
}

// Take assigns transactions to the proposal at slot and returns them in fair order, up to a payload size of limit
// bytes. If a namespace's next transaction does not fit, the namespace is skipped, which preserves its order.
func (p *Pool) Take(slot types.Slot, limit int) []payload.Transaction {
	txs, _ := p.TakeHashed(slot, limit)
	return txs
}

// TakeHashed is like Take, but also returns the transactions' hashes.
func (p *Pool) TakeHashed(slot types.Slot, limit int) ([]payload.Transaction, []types.Hash) {
	return p.pick(takeRequest{limit: limit, count: payload.MaxTransactions, before: math.MaxUint64},
		p.markInFlight(slot))
}

// TakeToForward is like TakeHashed, but selects transactions to forward to another leader. It takes at most count
// transactions, and only those with a sequence number (see Arrived) of at least from.
func (p *Pool) TakeToForward(slot types.Slot, limit, count int, from uint64) ([]payload.Transaction, []types.Hash) {
	return p.pick(takeRequest{limit, count, from, math.MaxUint64}, p.markInFlight(slot))
}

// Lend is like TakeHashed, but selects transactions for a batch, which a quorum stores before it is proposed (see
// core/mempool/batch). It takes at most count transactions, and only those with a sequence number (see Arrived) below
// before. They are not tied to a slot, and stay lent until Drop removes them or Reclaim requeues them.
func (p *Pool) Lend(limit, count int, before uint64) ([]payload.Transaction, []types.Hash) {
	return p.pick(takeRequest{limit: limit, count: count, before: before}, markLent)
}

// Arrived returns the number of transactions accepted so far, which is the sequence number of the next one.
func (p *Pool) Arrived() uint64 { return p.arrived }

func markLent(e *entry) { e.state = lent }

func (p *Pool) markInFlight(slot types.Slot) func(*entry) {
	return func(e *entry) {
		e.state = inFlight
		p.inFlight[slot] = append(p.inFlight[slot], e)
	}
}

// takeRequest limits what pick takes: the payload size, the number of transactions and the range of sequence numbers.
type takeRequest struct {
	limit, count int
	from, before uint64
}

func (a *takeRequest) allows(e *entry) bool {
	return a.count > 0 && e.tx.Size() <= a.limit && e.seq >= a.from && e.seq < a.before
}

// selection is a takeRequest in progress. Its limits shrink with each transaction that is taken.
type selection struct {
	takeRequest
	mark   func(*entry)
	txs    []payload.Transaction
	hashes []types.Hash
}

// pick removes transactions from their queues and calls mark for each one. Reserved transactions go first, except for
// the share that free data keeps.
func (p *Pool) pick(a takeRequest, mark func(*entry)) ([]payload.Transaction, []types.Hash) {
	s := selection{takeRequest: a, mark: mark}
	p.pickOwed(&s)
	p.pickReserved(&s)
	p.pickFree(&s)
	return s.txs, s.hashes
}

// pickFree takes free transactions in fair order.
func (p *Pool) pickFree(s *selection) {
	p.takeStarved(&s.takeRequest, func(q *queue) { p.takeFrom(q, s) })
	var skipped []*queue
	for len(p.waiting) > 0 && s.limit > 0 && s.count > 0 {
		q := p.waiting[0]
		if !s.allows(q.entries[0]) {
			heap.Pop(&p.waiting)
			skipped = append(skipped, q)
			continue
		}
		p.serveFree(q, s)
	}
	for _, q := range skipped {
		p.updateQueue(q)
	}
}

// serveFree takes the first transaction of a namespace, and counts it as served.
func (p *Pool) serveFree(q *queue, s *selection) {
	p.maxServed = max(p.maxServed, q.served)
	q.served += q.serviceOf(q.entries[0])
	p.takeFrom(q, s)
}

// takeFrom moves the first transaction of q to the selection.
func (p *Pool) takeFrom(q *queue, s *selection) {
	e := q.popEntry()
	if !q.isLane() {
		p.lanes.lead = max(0, p.lanes.lead-reservedPerFree*e.cost())
	}
	s.limit, s.count = s.limit-e.tx.Size(), s.count-1
	p.readySize -= e.tx.Size()
	s.txs, s.hashes = append(s.txs, e.tx), append(s.hashes, e.hash)
	s.mark(e)
	p.updateQueue(q)
}

// MarkProposed marks the pending transactions that are in another leader's proposal as in flight, so that a proposal on
// top of it does not repeat them. Drop or ReturnUndecided resolves them later.
func (p *Pool) MarkProposed(slot types.Slot, txs []types.Hash) {
	p.setAside(txs, p.markInFlight(slot))
}

// MarkBatched marks the pending transactions that are in another operator's batch as handed out (lent), so that this
// node does not batch them again.
func (p *Pool) MarkBatched(txs []types.Hash) {
	p.setAside(txs, markLent)
}

// setAside removes the given transactions from their queues and calls mark for each one.
func (p *Pool) setAside(txs []types.Hash, mark func(*entry)) {
	charge := map[*queue]uint64{}
	for _, h := range p.entries.Prefetched(txs) {
		e, _ := p.entries.Get(h)
		if e == nil || e.state != queued {
			continue
		}
		charge[e.queue] += e.queue.serviceOf(e)
		p.readySize -= e.tx.Size()
		mark(e)
	}
	for q, cost := range charge { // Update one queue at a time, because heap.Fix handles only one change.
		q.served += cost
		q.sweep()
		p.updateQueue(q)
	}
}

// Reclaim requeues transactions that were handed out for a batch that will not be ordered. They return to their
// original positions.
func (p *Pool) Reclaim(txs []types.Hash) {
	back := map[*queue][]*entry{}
	for _, h := range txs {
		if e, _ := p.entries.Get(h); e != nil && e.state == lent {
			e.state = queued
			back[e.queue] = append(back[e.queue], e)
		}
	}
	p.returnEntries(back)
}

// Drop removes the transactions of a finalized block. It remembers them as finalized even if they were not in the pool.
func (p *Pool) Drop(decided []types.Hash) {
	for _, h := range p.entries.Prefetched(decided) {
		if e := p.entries.Decide(h); e != nil {
			p.remove(e)
		}
	}
	p.trimArrivals()
}

// remove releases the pool capacity that a transaction used. The caller has already removed it from the index by hash.
func (p *Pool) remove(e *entry) {
	q := e.queue
	if q.isLane() {
		p.lanes.bytes -= e.cost()
	}
	p.settled += uint64(e.cost())
	p.bytes -= e.cost()
	q.bytes -= e.cost()
	if e.state == queued {
		q.dropped++
		p.readySize -= e.tx.Size()
	}
	e.state, e.tx.Data = dropped, nil // The entry may stay listed for a while, but its data must be freed.
	p.updateQueue(q)
}

// ReturnUndecided requeues the transactions that were taken for proposals up to and including rank through, but were
// not finalized. Call it after calling Drop for all finalized blocks up to that rank. The transactions return to their
// original positions, and no longer count as served for their namespace.
func (p *Pool) ReturnUndecided(through types.Rank) {
	var slots []types.Slot
	for s := range p.inFlight {
		if s.Rank().Compare(through) <= 0 {
			slots = append(slots, s)
		}
	}
	slices.SortFunc(slots, types.Slot.Compare)
	back := map[*queue][]*entry{}
	for _, s := range slots {
		for _, e := range p.inFlight[s] {
			collectReturned(back, e)
		}
		delete(p.inFlight, s)
	}
	p.returnEntries(back)
}

// Release requeues some of the transactions that were taken for a slot. The caller must be certain that they were never
// proposed. The slot's other transactions stay in flight.
func (p *Pool) Release(slot types.Slot, txs []types.Hash) {
	named := make(map[*entry]bool, len(txs))
	for _, h := range txs {
		if e, _ := p.entries.Get(h); e != nil {
			named[e] = true
		}
	}
	back := map[*queue][]*entry{}
	p.inFlight[slot] = slices.DeleteFunc(p.inFlight[slot], func(e *entry) bool {
		if named[e] {
			collectReturned(back, e)
		}
		return named[e]
	})
	if len(p.inFlight[slot]) == 0 {
		delete(p.inFlight, slot)
	}
	p.returnEntries(back)
}

// collectReturned marks a transaction that was taken from its queue as queued again, and adds it to the map back. It
// ignores entries that have been dropped.
func collectReturned(back map[*queue][]*entry, e *entry) {
	if e.state == inFlight {
		e.state = queued
		back[e.queue] = append(back[e.queue], e)
	}
}

func (p *Pool) returnEntries(back map[*queue][]*entry) {
	for q, entries := range back { // The order does not matter, because the queues are independent.
		for _, e := range entries {
			p.readySize += e.tx.Size()
		}
		q.returnEntries(entries)
		p.updateQueue(q)
	}
}

// Len returns the number of transactions in the pool, including those in flight.
func (p *Pool) Len() int { return p.entries.Len() }

// Bytes returns the total size of all transactions in the pool, including Overhead.
func (p *Pool) Bytes() int { return p.bytes }

// Settled returns the cumulative size, including Overhead, of the transactions that left the pool by being finalized.
func (p *Pool) Settled() uint64 { return p.settled }

// Ready returns the number of transactions that are available to Take.
func (p *Pool) Ready() int {
	n := 0
	for _, q := range p.waiting {
		n += len(q.entries) - q.dropped
	}
	for _, q := range p.lanes.queues {
		n += len(q.entries) - q.dropped
	}
	return n
}

// ReadySize returns the payload size of the transactions that are available to Take.
func (p *Pool) ReadySize() int { return p.readySize }

// Decided reports whether the transaction was finalized recently.
func (p *Pool) Decided(tx types.Hash) bool {
	_, decided := p.entries.Get(tx)
	return decided
}

// Has reports whether the transaction is in the pool, either queued or taken.
func (p *Pool) Has(tx types.Hash) bool {
	e, _ := p.entries.Get(tx)
	return e != nil
}
