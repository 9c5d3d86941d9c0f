package mempool

import (
	"math"
	"slices"

	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
)

const (
	// laneSeconds is how many seconds of its rate a lane can hold. The last transaction may exceed that.
	laneSeconds = 30
	// reservedPerFree is the number of reserved bytes that are taken for each free byte, while both kinds are queued.
	reservedPerFree = 3
)

// Lane identifies the queue of one reservation. The zero Lane stands for free data.
type Lane struct {
	Account types.Address
	Rate    int // In bytes per second.
}

// lanes holds the queues of reservations. There are few of them, so they need no heap.
type lanes struct {
	queues []*queue // In order of creation.
	bytes  int      // The part of Pool.bytes that is in these queues.
	served uint64   // The highest value of queue.served that a lane had when it was selected.
	// lead is the cost of the reserved transactions that went before free ones, and that free data has not made up for.
	lead int
}

// AddReserved is like AddHashed, but puts the transaction into a lane. Lanes have their own memory, and are served
// before free data. If the transaction is queued as free data, it moves to the lane, so that submitting a copy first
// cannot delay it.
func (p *Pool) AddReserved(tx payload.Transaction, hash types.Hash, lane Lane) error {
	if lane.Rate <= 0 {
		return p.AddHashed(tx, hash)
	}
	e, _ := p.entries.Get(hash)
	if e == nil || e.state != queued || e.queue.isLane() {
		if err := p.checkNew(tx, hash); err != nil {
			return err
		}
	}
	if p.lanes.bytes >= p.limits.Bytes {
		return reject(Full, p.lanes.bytes, p.limits.Bytes)
	}
	q := p.lanes.queueOf(lane)
	if q.bytes >= laneSeconds*lane.Rate {
		return reject(Busy, q.bytes, laneSeconds*lane.Rate)
	}
	p.lanes.bytes += len(tx.Data) + Overhead
	if e == nil {
		p.enqueue(tx, hash, q)
	} else {
		p.move(e, q)
	}
	return nil
}

// move transfers a queued entry to another queue.
func (p *Pool) move(e *entry, to *queue) {
	from := e.queue
	from.entries = slices.DeleteFunc(from.entries, func(other *entry) bool { return other == e })
	from.bytes -= e.cost()
	p.updateQueue(from)
	at, _ := slices.BinarySearchFunc(to.entries, e, byArrival)
	e.queue, to.entries, to.bytes = to, slices.Insert(to.entries, at, e), to.bytes+e.cost()
}

// queueOf returns a lane's queue, creating it if necessary. A lane earns no credit while it is idle.
func (l *lanes) queueOf(lane Lane) *queue {
	i := slices.IndexFunc(l.queues, func(q *queue) bool { return q.lane.Account == lane.Account })
	if i < 0 {
		i, l.queues = len(l.queues), append(l.queues, &queue{})
	}
	q := l.queues[i]
	if q.lane = lane; len(q.entries) == 0 {
		q.served = max(q.served, l.served)
	}
	return q
}

// LendReserved is like Lend, but only takes reserved transactions, of any age.
func (p *Pool) LendReserved(limit, count int) ([]payload.Transaction, []types.Hash) {
	s := selection{takeRequest: takeRequest{limit: limit, count: count, before: math.MaxUint64}, mark: markLent}
	p.pickReserved(&s)
	return s.txs, s.hashes
}

// LendFree is like Lend, but only takes free transactions, of any age.
func (p *Pool) LendFree(limit, count int) ([]payload.Transaction, []types.Hash) {
	s := selection{takeRequest: takeRequest{limit: limit, count: count, before: math.MaxUint64}, mark: markLent}
	p.pickFree(&s)
	return s.txs, s.hashes
}

// pickReserved serves the lanes in proportion to their rates. It selects the transaction that would finish first if
// each lane were served at its rate, so a large transaction of a small reservation does not delay the others.
func (p *Pool) pickReserved(s *selection) {
	for {
		var next *queue
		var end uint64
		for _, q := range p.lanes.queues {
			if len(q.entries) == 0 || !s.allows(q.entries[0]) {
				continue
			}
			if at := q.served + q.serviceOf(q.entries[0]); next == nil || at < end {
				next, end = q, at
			}
		}
		if next == nil {
			return
		}
		if len(p.waiting) > 0 {
			p.lanes.lead += next.entries[0].cost()
		}
		p.lanes.served, next.served = max(p.lanes.served, next.served), end
		p.takeFrom(next, s)
	}
}

// pickOwed takes the free transactions that make up for the reserved ones of earlier selections.
func (p *Pool) pickOwed(s *selection) {
	if len(p.waiting) == 0 {
		p.lanes.lead = 0
	}
	for len(p.waiting) > 0 {
		q := p.waiting[0]
		if e := q.entries[0]; p.lanes.lead < reservedPerFree*e.cost() || !s.allows(e) {
			return
		}
		p.serveFree(q, s)
	}
}
