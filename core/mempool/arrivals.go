package mempool

import (
	"cmp"
	"slices"

	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
)

// maxTurnover limits how long fair queueing may delay a transaction. Once the pool has accepted this many times its
// present size after a transaction, that transaction goes first. Namespaces are free, and each new one starts at the
// front, so a stream of new namespaces could otherwise delay an old one forever.
const maxTurnover = 2

// takeStarved takes the transactions that have reached maxTurnover, oldest first. They do not count as served for their
// namespaces, which would fall further behind.
func (p *Pool) takeStarved(a *takeRequest, take func(*queue)) {
	for _, e := range p.arrivals {
		if p.acceptedBytes-e.acceptedBytes < maxTurnover*uint64(p.bytes) {
			return
		}
		if q := e.queue; e.state == queued && !q.isLane() && q.entries[0] == e && a.allows(e) {
			take(q)
		}
	}
}

// trimArrivals removes dropped entries from the front of the list, and from everywhere once they are the majority.
func (p *Pool) trimArrivals() {
	for len(p.arrivals) > 0 && p.arrivals[0].state == dropped {
		p.arrivals[0], p.arrivals = nil, p.arrivals[1:]
	}
	if len(p.arrivals) > 2*p.Len() {
		p.arrivals = slices.DeleteFunc(p.arrivals, func(e *entry) bool { return e.state == dropped })
	}
}

// Oldest returns the sequence number of the oldest transaction in the pool, or Arrived if the pool is empty.
func (p *Pool) Oldest() uint64 {
	if len(p.arrivals) == 0 {
		return p.arrived
	}
	return p.arrivals[0].seq
}

// Peek returns the transactions with sequence numbers of at least from and below before, oldest first. It includes
// those that are taken or lent, and does not change the pool. It returns up to count transactions with a payload size
// of limit bytes, or one transaction that is larger. The result next is the value of from that continues the list.
func (p *Pool) Peek(from, before uint64, limit, count int) (txs []payload.Transaction, hashes []types.Hash,
	next uint64) {
	first, _ := slices.BinarySearchFunc(p.arrivals, from, func(e *entry, seq uint64) int {
		return cmp.Compare(e.seq, seq)
	})
	for _, e := range p.arrivals[first:] {
		if e.seq >= before {
			break
		}
		if e.state == dropped {
			continue
		}
		if limit -= e.tx.Size(); len(txs) == count || limit < 0 && len(txs) > 0 {
			return txs, hashes, e.seq
		}
		txs, hashes = append(txs, e.tx), append(hashes, e.hash)
	}
	return txs, hashes, max(from, before)
}
