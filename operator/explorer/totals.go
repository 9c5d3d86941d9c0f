package explorer

import (
	"cmp"
	"context"
	"slices"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/committee"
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

// record counts the activity of an epoch's operators, by their index in the stake table.
type record struct {
	members     *committee.Committee // nil if the node does not have the stake table
	blocks      uint64
	first       uint64 // the timestamp of the first counted block
	signed, led []uint64
	last        []uint64 // per operator, the timestamp of the last block it signed
}

// records counts the certified blocks by epoch. If an epoch's stake table is missing, its blocks are not attributed to
// any operator.
func records(ctx context.Context, chain Chain, entries []entry) map[types.Epoch]*record {
	out := map[types.Epoch]*record{}
	for i := range len(entries) - 1 {
		e := &entries[i]
		r := out[e.Epoch]
		if r == nil {
			c, err := chain.Committee(ctx, e.Epoch)
			if err != nil {
				c = nil
			}
			r = newRecord(c)
			out[e.Epoch] = r
		}
		r.add(e, entries[i+1].certifies)
	}
	return out
}

func newRecord(members *committee.Committee) *record {
	if members == nil {
		return &record{}
	}
	n := members.N()
	return &record{members: members, signed: make([]uint64, n), led: make([]uint64, n), last: make([]uint64, n)}
}

func (r *record) add(e *entry, signers types.Bitmap) {
	if r.blocks == 0 {
		r.first = e.Timestamp
	}
	r.blocks++
	if int(e.Proposer) < len(r.led) {
		r.led[e.Proposer]++
	}
	for i := range signers.All() {
		if int(i) < len(r.signed) {
			r.signed[i]++
			r.last[i] = max(r.last[i], e.Timestamp)
		}
	}
}

// operators returns the totals of each operator in an epoch's stake table.
func operators(
	ctx context.Context, chain Chain, entries []entry, now types.Epoch, peers map[types.Address]Peer,
) []schema.OperatorTotals {
	out := []schema.OperatorTotals{}
	table, err := chain.Committee(ctx, now)
	if err != nil {
		return out
	}
	all := records(ctx, chain, entries)
	for _, m := range table.Members() {
		p := peers[m.Operator]
		t := schema.OperatorTotals{Operator: m.Operator, Name: p.Name, Version: p.Version, Connected: p.Connected}
		for _, r := range all {
			if r.members == nil {
				continue
			}
			if i, ok := r.members.Index(m.Operator); ok {
				t.Blocks, t.Signed, t.Led = t.Blocks+r.blocks, t.Signed+r.signed[i], t.Led+r.led[i]
				t.LastSigned = max(t.LastSigned, r.last[i])
			}
		}
		out = append(out, t)
	}
	return out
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
