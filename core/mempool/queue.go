package mempool

import (
	"cmp"
	"container/heap"
	"slices"

	"github.com/espresso-avs/espresso/core/types"
)

// queue holds the free transactions of one namespace, or the transactions of one reservation.
type queue struct {
	ns      types.NamespaceID
	lane    Lane
	entries []*entry // In order of arrival. Dropped entries are removed lazily by trim.
	dropped int      // Number of dropped entries that are still in entries.
	bytes   int      // Size plus Overhead of all entries that are not dropped, including proposed ones.
	// served is the queue's virtual time for fair queuing: its start value plus the cost of the entries that were taken
	// and not requeued.
	served    uint64
	first     uint64 // The sequence number of the first entry, as of the last call of updateQueue.
	heapIndex int    // Index in the heap, or -1 if the queue is not in the heap.
}

func (q *queue) isLane() bool { return q.lane.Rate > 0 }

// serviceOf returns the virtual time that an entry takes. Its unit is bytes, or nanoseconds at the rate of a lane.
func (q *queue) serviceOf(e *entry) uint64 {
	if q.isLane() {
		return uint64(e.cost()) * 1e9 / uint64(q.lane.Rate)
	}
	return uint64(e.cost())
}

// queueOf returns the queue for a namespace, creating it if necessary. An empty queue's count of served bytes is raised
// to that of the least served active queue, so a namespace earns no credit while it is idle.
func (p *Pool) queueOf(ns types.NamespaceID) *queue {
	q := p.queues[ns]
	if q == nil {
		q = &queue{ns: ns, heapIndex: -1}
		p.queues[ns] = q
	}
	if len(q.entries) == 0 {
		start := p.maxServed
		if len(p.waiting) > 0 {
			start = p.waiting[0].served
		}
		q.served = max(q.served, start)
	}
	return q
}

// popEntry removes and returns the first entry.
func (q *queue) popEntry() *entry {
	e := q.entries[0]
	q.entries[0] = nil // Let the garbage collector free the entry.
	q.entries = q.entries[1:]
	return e
}

// updateQueue restores the pool's invariants after q has changed. It adds q to the heap, moves it or removes it, and
// deletes q if it has no transactions left.
func (p *Pool) updateQueue(q *queue) {
	q.trim()
	if q.isLane() {
		if q.bytes == 0 {
			p.lanes.queues = slices.DeleteFunc(p.lanes.queues, func(other *queue) bool { return other == q })
		}
		return
	}
	if len(q.entries) > 0 {
		q.first = q.entries[0].seq
	}
	switch {
	case len(q.entries) > 0 && q.heapIndex < 0:
		heap.Push(&p.waiting, q)
	case len(q.entries) > 0:
		heap.Fix(&p.waiting, q.heapIndex)
	case q.heapIndex >= 0:
		heap.Remove(&p.waiting, q.heapIndex)
	}
	if q.bytes == 0 {
		delete(p.queues, q.ns)
	}
}

// trim removes dropped entries from the front, and from everywhere once they are the majority.
func (q *queue) trim() {
	for len(q.entries) > 0 && q.entries[0].state == dropped {
		q.popEntry()
		q.dropped--
	}
	if q.dropped > len(q.entries)/2 {
		q.sweep()
	}
}

// sweep removes all entries that are not in the queued state.
func (q *queue) sweep() {
	q.entries = slices.DeleteFunc(q.entries, func(e *entry) bool { return e.state != queued })
	q.dropped = 0
}

// returnEntries merges entries back into the queue in order of arrival.
func (q *queue) returnEntries(entries []*entry) {
	for _, e := range entries {
		q.served -= min(q.served, q.serviceOf(e))
	}
	q.entries = append(slices.Clone(entries), q.entries...)
	slices.SortStableFunc(q.entries, byArrival)
}

func byArrival(a, b *entry) int { return cmp.Compare(a.seq, b.seq) }

// fairQueue is a heap of queues, ordered by bytes served and then by arrival. Ties are common, because new queues
// start level with the first one. Breaking them by namespace ID would let a flood overtake all higher IDs.
type fairQueue []*queue

func (f fairQueue) Len() int { return len(f) }

func (f fairQueue) Less(i, j int) bool {
	if f[i].served != f[j].served {
		return f[i].served < f[j].served
	}
	return f[i].first < f[j].first
}

func (f fairQueue) Swap(i, j int) {
	f[i], f[j] = f[j], f[i]
	f[i].heapIndex, f[j].heapIndex = i, j
}

// Push implements heap.Interface.
func (f *fairQueue) Push(x any) {
	q := x.(*queue)
	q.heapIndex = len(*f)
	*f = append(*f, q)
}

// Pop implements heap.Interface.
func (f *fairQueue) Pop() any {
	last := len(*f) - 1
	q := (*f)[last]
	q.heapIndex = -1
	(*f)[last] = nil
	*f = (*f)[:last]
	return q
}
