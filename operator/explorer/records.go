package explorer

import (
	"context"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
)

// record counts the activity of an epoch's operators, by their index in the stake table.
type record struct {
	members     *committee.Committee // nil if the node does not have the stake table
	blocks      uint64
	first       uint64 // the timestamp of the first block that was added
	signed, led []uint64
	last        []uint64 // per operator, the timestamp of the last block it signed
}

// records counts the certified blocks by epoch. If an epoch's stake table is missing, its blocks are not attributed to
// any operator.
func records(ctx context.Context, chain Chain, entries []entry) map[types.Epoch]*record {
	var t tally
	return t.update(ctx, chain, entries)
}

// tally holds the records of a range of blocks. It only counts the difference when that range moves, because 10,000
// blocks of a large committee have 100 million signers.
type tally struct {
	entries []entry // The last one is not counted, because only its child has its signers.
	epochs  map[types.Epoch]*record
}

// update returns the records of the given consecutive blocks. The next update changes them.
func (t *tally) update(ctx context.Context, chain Chain, entries []entry) map[types.Epoch]*record {
	if t.epochs == nil || t.hasFoundTable(ctx, chain) {
		*t = tally{epochs: map[types.Epoch]*record{}}
	}
	for i := range len(t.entries) - 1 {
		if e := &t.entries[i]; !isCertifiedIn(entries, e.Height) {
			if t.epochs[e.Epoch].remove(e, t.entries[i+1].certifies); t.epochs[e.Epoch].blocks == 0 {
				delete(t.epochs, e.Epoch)
			}
		}
	}
	for i := range len(entries) - 1 {
		e := &entries[i]
		if isCertifiedIn(t.entries, e.Height) {
			continue
		}
		if t.epochs[e.Epoch] == nil {
			members, err := chain.Committee(ctx, e.Epoch)
			if err != nil {
				members = nil
			}
			t.epochs[e.Epoch] = newRecord(members)
		}
		t.epochs[e.Epoch].add(e, entries[i+1].certifies)
	}
	t.entries = entries
	return t.epochs
}

// hasFoundTable reports whether the node now has a stake table that was missing when its blocks were counted.
func (t *tally) hasFoundTable(ctx context.Context, chain Chain) bool {
	for epoch, r := range t.epochs {
		if r.members != nil {
			continue
		}
		if _, err := chain.Committee(ctx, epoch); err == nil {
			return true
		}
	}
	return false
}

// isCertifiedIn reports whether the consecutive entries include a block and its child.
func isCertifiedIn(entries []entry, height uint64) bool {
	return len(entries) > 0 && entries[0].Height <= height && height < entries[len(entries)-1].Height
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

// remove undoes add for the oldest block.
func (r *record) remove(e *entry, signers types.Bitmap) {
	r.blocks--
	if int(e.Proposer) < len(r.led) {
		r.led[e.Proposer]--
	}
	for i := range signers.All() {
		if int(i) >= len(r.signed) {
			break
		}
		if r.signed[i]--; r.signed[i] == 0 {
			r.last[i] = 0
		}
	}
}

// addTo adds an operator's activity in this epoch to its totals.
func (r *record) addTo(t *schema.OperatorTotals) {
	if r.members == nil {
		return
	}
	if i, ok := r.members.Index(t.Operator); ok {
		t.Blocks, t.Signed, t.Led = t.Blocks+r.blocks, t.Signed+r.signed[i], t.Led+r.led[i]
		t.LastSigned = max(t.LastSigned, r.last[i])
	}
}
