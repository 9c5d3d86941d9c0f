package mempool

import (
	"container/heap"
	"math"
	"slices"

	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
)

// Overhead is what a transaction counts beside its bytes: the memory of its entry. So empty and tiny ones fill the pool
// like others.
const Overhead = 128

// Limits bound a pool. All sizes count Overhead.
type Limits struct {
	Bytes          int // of all transactions
	NamespaceBytes int // of one namespace
	// of one payload, without Overhead: at most what one Take can carry, or its namespace stands still
	TxBytes int
	Decided int // hashes of decided transactions that are remembered
}

// DefaultLimits suit a node: 256 MiB, transactions of 256 KiB.
func DefaultLimits() Limits {
	return Limits{Bytes: 256 << 20, NamespaceBytes: 128 << 20, TxBytes: 256 << 10, Decided: 1 << 20}
}

// Pool is the queue. Make it with New.
type Pool struct {
	limits    Limits
	entries   Records[entry]
	queues    map[types.NamespaceID]*queue
	waiting   fairQueue               // queues with something to take
	inFlight  map[types.Slot][]*entry // by the proposal that took them
	bytes     int
	readySize int // of the queued ones, in a payload
	settled   uint64
	arrived   uint64
	maxServed uint64 // the most service that a queue had when its turn came
}

// entry is one transaction. It is in its queue's line, in flight, or gone.
type entry struct {
	tx    payload.Transaction
	hash  types.Hash
	seq   uint64 // order of arrival
	state state
}

type state uint8

const (
	queued state = iota
	inFlight
	lent    // in a batch, until it is dropped or reclaimed
	dropped // dropped; a line may still hold it
)

func (e *entry) cost() int { return len(e.tx.Data) + Overhead }

// New is an empty pool.
func New(l Limits) *Pool {
	return &Pool{
		limits:   l,
		entries:  NewRecords[entry](l.Decided),
		queues:   map[types.NamespaceID]*queue{},
		inFlight: map[types.Slot][]*entry{},
	}
}

// Add queues a transaction, or refuses it with a *Refusal. The pool keeps tx.Data, nobody may change it. The hash is
// right either way.
func (p *Pool) Add(tx payload.Transaction) (types.Hash, error) {
	hash := tx.Hash()
	return hash, p.AddHashed(tx, hash)
}

// AddHashed is Add for callers that hashed the transaction before they took the pool's lock.
func (p *Pool) AddHashed(tx payload.Transaction, hash types.Hash) error {
	if len(tx.Data) > p.limits.TxBytes {
		return refuse(TooLarge, len(tx.Data), p.limits.TxBytes)
	}
	if waits, decided := p.entries.Get(hash); waits != nil {
		return refuse(Duplicate, 0, 0)
	} else if decided {
		return refuse(Decided, 0, 0)
	}
	e := &entry{tx: tx, hash: hash, seq: p.arrived}
	if err := p.checkRoom(tx.Namespace, e.cost()); err != nil {
		return err
	}
	p.arrived++
	q := p.queueOf(tx.Namespace)
	p.entries.Set(hash, e)
	p.bytes += e.cost()
	p.readySize += tx.Size()
	q.bytes += e.cost()
	q.entries = append(q.entries, e)
	p.updateQueue(q)
	return nil
}

// checkRoom says whether a namespace may take so many more bytes.
func (p *Pool) checkRoom(ns types.NamespaceID, cost int) error {
	free := p.limits.Bytes - p.bytes
	if cost > free {
		return refuse(Full, p.bytes, p.limits.Bytes)
	}
	held := cost
	if q := p.queues[ns]; q != nil {
		held += q.bytes
	}
	if limit := min(p.limits.NamespaceBytes, free); held > limit {
		return refuse(NamespaceFull, held-cost, limit)
	}
	return nil
}

// Take marks transactions for the proposal at slot and returns them in fair order, as long as the sum of their sizes in
// a payload stays within limit. A namespace whose next transaction does not fit is passed over, its order is kept.
func (p *Pool) Take(slot types.Slot, limit int) []payload.Transaction {
	txs, _ := p.TakeHashed(slot, limit)
	return txs
}

// TakeHashed is Take with the transactions' hashes, which were worked out when they came.
func (p *Pool) TakeHashed(slot types.Slot, limit int) ([]payload.Transaction, []types.Hash) {
	return p.pick(takeRequest{limit: limit, count: payload.MaxTransactions, before: math.MaxUint64},
		p.markInFlight(slot))
}

// TakeToForward is TakeHashed of what arrived as the from-th or later (Arrived), for another one's proposal.
func (p *Pool) TakeToForward(slot types.Slot, limit, count int, from uint64) ([]payload.Transaction, []types.Hash) {
	return p.pick(takeRequest{limit, count, from, math.MaxUint64}, p.markInFlight(slot))
}

// Lend is TakeHashed for a batch (core/mempool/batch) of at most count transactions that arrived before the before-th
// (Arrived): no slot's fate is theirs. They are gone with Drop, or wait again with Reclaim.
func (p *Pool) Lend(limit, count int, before uint64) ([]payload.Transaction, []types.Hash) {
	return p.pick(takeRequest{limit: limit, count: count, before: before}, func(e *entry) { e.state = lent })
}

// Arrived is how many transactions have arrived: the place of the next one.
func (p *Pool) Arrived() uint64 { return p.arrived }

func (p *Pool) markInFlight(slot types.Slot) func(*entry) {
	return func(e *entry) {
		e.state = inFlight
		p.inFlight[slot] = append(p.inFlight[slot], e)
	}
}

// takeRequest is what pick may take: bytes in a payload, transactions, and the places of arrival.
type takeRequest struct {
	limit, count int
	from, before uint64
}

// pick takes transactions out of their lines in fair order.
func (p *Pool) pick(a takeRequest, mark func(*entry)) (txs []payload.Transaction, hashes []types.Hash) {
	var passed []*queue
	for len(p.waiting) > 0 && a.limit > 0 && len(txs) < a.count {
		q := p.waiting[0]
		e := q.entries[0]
		need := e.tx.Size()
		if need > a.limit || e.seq < a.from || e.seq >= a.before {
			heap.Pop(&p.waiting)
			passed = append(passed, q)
			continue
		}
		a.limit -= need
		p.readySize -= need
		txs, hashes = append(txs, e.tx), append(hashes, e.hash)
		mark(q.popEntry())
		p.maxServed = max(p.maxServed, q.served)
		q.served += uint64(e.cost())
		p.updateQueue(q)
	}
	for _, q := range passed {
		p.updateQueue(q)
	}
	return txs, hashes
}

// MarkProposed takes what waits here of somebody else's proposal, so that no proposal on top of it orders it again. Its
// fate is told by Drop or Return.
func (p *Pool) MarkProposed(slot types.Slot, txs []types.Hash) {
	p.setAside(txs, p.markInFlight(slot))
}

// MarkBatched lends what waits here of somebody else's batch, so that no batch of this node has it again.
func (p *Pool) MarkBatched(txs []types.Hash) {
	p.setAside(txs, func(e *entry) { e.state = lent })
}

// setAside takes certain transactions out of their lines.
func (p *Pool) setAside(txs []types.Hash, mark func(*entry)) {
	charge := map[*queue]int{}
	for _, h := range p.entries.Prefetched(txs) {
		e, _ := p.entries.Get(h)
		if e == nil || e.state != queued {
			continue
		}
		charge[p.queues[e.tx.Namespace]] += e.cost()
		p.readySize -= e.tx.Size()
		mark(e)
	}
	for q, cost := range charge { // in any order, but one after the other: the heap bears one changed queue at a time
		q.served += uint64(cost)
		q.sweep()
		p.updateQueue(q)
	}
}

// Reclaim gives lent transactions back whose batch will not be ordered. They stand again where they stood.
func (p *Pool) Reclaim(txs []types.Hash) {
	back := map[types.NamespaceID][]*entry{}
	for _, h := range txs {
		if e, _ := p.entries.Get(h); e != nil && e.state == lent {
			e.state = queued
			back[e.tx.Namespace] = append(back[e.tx.Namespace], e)
		}
	}
	p.returnEntries(back)
}

// Drop removes transactions that a decided block holds and remembers them, whether they were here or not.
func (p *Pool) Drop(decided []types.Hash) {
	for _, h := range p.entries.Prefetched(decided) {
		if e := p.entries.Decide(h); e != nil {
			p.remove(e)
		}
	}
}

// remove lets go of a transaction that has no record any more.
func (p *Pool) remove(e *entry) {
	q := p.queues[e.tx.Namespace]
	p.settled += uint64(e.cost())
	p.bytes -= e.cost()
	q.bytes -= e.cost()
	if e.state == queued {
		q.dropped++
		p.readySize -= e.tx.Size()
	}
	e.state = dropped
	p.updateQueue(q)
}

// ReturnUndecided gives back what proposals up to and including rank took and no decided block holds: call it after the
// Drops of everything decided up to that rank. What is returned stands again where it stood, and its namespace is not
// charged for it.
func (p *Pool) ReturnUndecided(through types.Rank) {
	var slots []types.Slot
	for s := range p.inFlight {
		if s.Rank().Compare(through) <= 0 {
			slots = append(slots, s)
		}
	}
	slices.SortFunc(slots, types.Slot.Compare)
	back := map[types.NamespaceID][]*entry{}
	for _, s := range slots {
		for _, e := range p.inFlight[s] {
			collectReturned(back, e)
		}
		delete(p.inFlight, s)
	}
	p.returnEntries(back)
}

// Release gives back some of what was taken for a slot: transactions that surely never went into a proposal. The slot's
// others stay in flight.
func (p *Pool) Release(slot types.Slot, txs []types.Hash) {
	named := make(map[*entry]bool, len(txs))
	for _, h := range txs {
		if e, _ := p.entries.Get(h); e != nil {
			named[e] = true
		}
	}
	back := map[types.NamespaceID][]*entry{}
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

// collectReturned collects what is in flight by namespace; entries that were dropped meanwhile are forgotten.
func collectReturned(back map[types.NamespaceID][]*entry, e *entry) {
	if e.state == inFlight {
		e.state = queued
		back[e.tx.Namespace] = append(back[e.tx.Namespace], e)
	}
}

func (p *Pool) returnEntries(back map[types.NamespaceID][]*entry) {
	for ns, entries := range back { // the order does not matter: one queue each
		q := p.queues[ns]
		for _, e := range entries {
			p.readySize += e.tx.Size()
		}
		q.returnEntries(entries)
		p.updateQueue(q)
	}
}

// Len is the number of transactions, in flight or not; Bytes is what they count.
func (p *Pool) Len() int { return p.entries.Len() }

// Bytes is the sum of payloads and overheads.
func (p *Pool) Bytes() int { return p.bytes }

// Settled is what Bytes has counted of transactions that were decided since.
func (p *Pool) Settled() uint64 { return p.settled }

// Ready is the number of transactions that Take could give.
func (p *Pool) Ready() int {
	n := 0
	for _, q := range p.waiting {
		n += len(q.entries) - q.dropped
	}
	return n
}

// ReadySize is what they take in a payload.
func (p *Pool) ReadySize() int { return p.readySize }

// Decided reports whether the transaction was dropped a short while ago.
func (p *Pool) Decided(tx types.Hash) bool {
	_, decided := p.entries.Get(tx)
	return decided
}

// Has reports whether the transaction waits or is in flight.
func (p *Pool) Has(tx types.Hash) bool {
	e, _ := p.entries.Get(tx)
	return e != nil
}
