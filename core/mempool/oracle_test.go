package mempool

import (
	"slices"

	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
)

// oracle is a simple reference implementation of the pool. It uses one list and linear search for everything.
type oracle struct {
	limits  Limits
	items   []*item // by arrival
	served  map[types.NamespaceID]uint64
	clock   uint64
	decided []types.Hash
}

type item struct {
	tx    payload.Transaction
	hash  types.Hash
	taken *types.Slot
	later int // the bytes that were accepted after it
}

func newOracle(l Limits) *oracle { return &oracle{limits: l, served: map[types.NamespaceID]uint64{}} }

func cost(tx payload.Transaction) int { return len(tx.Data) + Overhead }

func (o *oracle) bytes(of func(types.NamespaceID) bool) int {
	sum := 0
	for _, i := range o.items {
		if of(i.tx.Namespace) {
			sum += cost(i.tx)
		}
	}
	return sum
}

func (o *oracle) find(h types.Hash) int {
	return slices.IndexFunc(o.items, func(i *item) bool { return i.hash == h })
}

func (o *oracle) head(ns types.NamespaceID) *item {
	for _, i := range o.items {
		if i.tx.Namespace == ns && i.taken == nil {
			return i
		}
	}
	return nil
}

func (o *oracle) waiting() []types.NamespaceID {
	var out []types.NamespaceID
	for ns := range o.served {
		if o.head(ns) != nil {
			out = append(out, ns)
		}
	}
	slices.SortFunc(out, func(a, b types.NamespaceID) int {
		if o.served[a] != o.served[b] {
			if o.served[a] < o.served[b] {
				return -1
			}
			return 1
		}
		return slices.Index(o.items, o.head(a)) - slices.Index(o.items, o.head(b))
	})
	return out
}

func (o *oracle) add(tx payload.Transaction) Reason {
	hash := tx.Hash()
	free := o.limits.Bytes - o.bytes(func(types.NamespaceID) bool { return true })
	held := o.bytes(func(ns types.NamespaceID) bool { return ns == tx.Namespace })
	switch {
	case len(tx.Data) > o.limits.TxBytes:
		return TooLarge
	case o.find(hash) >= 0:
		return Duplicate
	case slices.Contains(o.decided, hash):
		return Decided
	case cost(tx) > free:
		return Full
	case held+cost(tx) > min(free, o.limits.NamespaceBytes):
		return NamespaceFull
	}
	if o.head(tx.Namespace) == nil {
		start := o.clock
		if w := o.waiting(); len(w) > 0 {
			start = o.served[w[0]]
		}
		o.served[tx.Namespace] = max(o.served[tx.Namespace], start)
	}
	for _, i := range o.items {
		i.later += cost(tx)
	}
	o.items = append(o.items, &item{tx: tx, hash: hash})
	return ""
}

func (o *oracle) take(slot types.Slot, limit int) []payload.Transaction {
	var out []payload.Transaction
	held := o.bytes(func(types.NamespaceID) bool { return true })
	for _, i := range o.items {
		if i.later >= maxTurnover*held && o.head(i.tx.Namespace) == i && i.tx.Size() <= limit {
			limit, i.taken, out = limit-i.tx.Size(), &slot, append(out, i.tx)
		}
	}
	passed := map[types.NamespaceID]bool{}
	for limit > 0 {
		w := slices.DeleteFunc(o.waiting(), func(ns types.NamespaceID) bool { return passed[ns] })
		if len(w) == 0 {
			break
		}
		i := o.head(w[0])
		if i.tx.Size() > limit {
			passed[w[0]] = true
			continue
		}
		limit -= i.tx.Size()
		i.taken = &slot
		o.clock = max(o.clock, o.served[w[0]])
		o.served[w[0]] += uint64(cost(i.tx))
		out = append(out, i.tx)
	}
	return out
}

func (o *oracle) mark(slot types.Slot, hashes []types.Hash) {
	for _, h := range hashes {
		if at := o.find(h); at >= 0 && o.items[at].taken == nil {
			o.items[at].taken = &slot
			o.served[o.items[at].tx.Namespace] += uint64(cost(o.items[at].tx))
		}
	}
}

func (o *oracle) drop(hashes []types.Hash) {
	for _, h := range hashes {
		if !slices.Contains(o.decided, h) && o.limits.Decided > 0 {
			o.decided = append(o.decided, h)
			o.decided = o.decided[max(0, len(o.decided)-o.limits.Decided):]
		}
		if at := o.find(h); at >= 0 {
			ns := o.items[at].tx.Namespace
			o.items = slices.Delete(o.items, at, at+1)
			if o.bytes(func(n types.NamespaceID) bool { return n == ns }) == 0 {
				delete(o.served, ns)
			}
		}
	}
}

func (o *oracle) giveBack(through types.Rank) {
	for _, i := range o.items {
		if i.taken != nil && i.taken.Rank().Compare(through) <= 0 {
			i.taken = nil
			o.served[i.tx.Namespace] -= min(o.served[i.tx.Namespace], uint64(cost(i.tx)))
		}
	}
}

func (o *oracle) ready() int {
	n := 0
	for _, i := range o.items {
		if i.taken == nil {
			n++
		}
	}
	return n
}
