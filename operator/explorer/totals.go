package explorer

import (
	"cmp"
	"slices"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
)

// The maximum lengths of a snapshot's lists.
const (
	maxListedNamespaces = 100
	maxSeconds          = 300
)

// Peer is what a node knows about an operator, which may be its own.
type Peer struct {
	Name, Version string
	Connected     bool
}

// sum adds the block's namespaces to their totals. It skips those for which totals returns nil.
func (e *entry) sum(totals func(types.NamespaceID) *schema.NamespaceTotals) {
	start := uint32(0)
	for _, n := range e.namespaces {
		if t := totals(n.ID); t != nil {
			t.Transactions, t.Size, t.Blocks = t.Transactions+uint64(n.Count), t.Size+uint64(n.End-start), t.Blocks+1
			if e.Height >= t.LastHeight {
				t.LastHeight, t.LastTimestamp = e.Height, e.Timestamp
			}
		}
		start = n.End
	}
}

// namespaces returns the totals of each namespace, sorted by descending number of transactions.
func namespaces(entries []entry) []schema.NamespaceTotals {
	sums := map[types.NamespaceID]*schema.NamespaceTotals{}
	for i := range entries {
		entries[i].sum(func(n types.NamespaceID) *schema.NamespaceTotals {
			if sums[n] == nil {
				sums[n] = &schema.NamespaceTotals{ID: uint64(n)}
			}
			return sums[n]
		})
	}
	out := make([]schema.NamespaceTotals, 0, len(sums))
	for _, t := range sums {
		out = append(out, *t)
	}
	slices.SortFunc(out, func(a, b schema.NamespaceTotals) int {
		return cmp.Or(cmp.Compare(b.Transactions, a.Transactions), cmp.Compare(a.ID, b.ID))
	})
	return out
}

// seconds groups the latest blocks by the second of their timestamp. It omits the first second, which may be
// incomplete.
func seconds(entries []entry) []schema.Second {
	out := []schema.Second{}
	for i := range entries {
		e := &entries[i]
		at := e.Timestamp / 1000
		if n := len(out); n == 0 || out[n-1].Timestamp < at {
			out = append(out, schema.Second{Timestamp: at})
		}
		s := &out[len(out)-1]
		s.Blocks, s.Transactions, s.Size = s.Blocks+1, s.Transactions+e.Transactions, s.Size+e.Size
	}
	return out[min(len(out), max(1, len(out)-maxSeconds)):]
}
