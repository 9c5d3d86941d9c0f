package batch

import (
	"bytes"
	"errors"
	"fmt"

	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
)

// MaxRefs bounds the references of one payload.
const MaxRefs = 256

// MaxEncodedRefs bounds encoded references.
const MaxEncodedRefs = 1 + 4 + MaxRefs*(32+4+MaxTxs/8)

// Ref is a batch in a payload, without some of its transactions: those that another batch, or an earlier block, has
// already ordered. References travel beside a proposal, like the namespace table. They need no hash of their own: what
// they resolve to must have the block's payload commitment.
type Ref struct {
	Digest types.Hash
	Skip   types.Bitmap // places in the batch's Transactions
}

// ErrRefs is wrapped by every refusal of references.
var ErrRefs = errors.New("bad references")

// Merge resolves references, given their batches in the same order, into a payload of at most limit bytes and its
// table: the transactions in order of the references, grouped by namespace. Everybody gets the same bytes. txs are the
// hashes of what is in it, in its order. data may be a batch's own: do not change it.
func Merge(refs []Ref, batches []*Batch,
	limit int) (data []byte, table []types.Namespace, txs []types.Hash, err error) {
	count, err := countTransactions(refs, batches, min(limit, savoiardi.MaxPayload))
	if err != nil {
		return nil, nil, nil, err
	}
	var parts [][]byte
	txs, end := make([]types.Hash, 0, count), 0
	for _, s := range spans(refs, batches) {
		b := batches[s.Batch]
		parts, txs, end = append(parts, b.data[s.At:][:s.Size]), append(txs, b.hashes[s.from:s.until]...), end+s.Size
		if n := len(table); n == 0 || table[n-1].ID != s.namespace {
			table = append(table, types.Namespace{ID: s.namespace})
		}
		row := &table[len(table)-1]
		row.End, row.Count = uint32(end), row.Count+uint32(s.until-s.from)
	}
	if len(table) > types.MaxNamespaces {
		return nil, nil, nil, fmt.Errorf("%w: %w: %d namespaces", ErrRefs, payload.ErrOversize, len(table))
	}
	if len(refs) == 1 && end == len(batches[0].data) {
		return batches[0].data[:end:end], table, txs, nil
	}
	return bytes.Join(parts, nil), table, txs, nil // Join does not clear the memory first
}

// countTransactions refuses references that name too much, before memory is taken for it.
func countTransactions(refs []Ref, batches []*Batch, limit int) (count int, err error) {
	if len(refs) == 0 || len(refs) > MaxRefs || len(refs) != len(batches) {
		return 0, fmt.Errorf("%w: %d references, %d batches", ErrRefs, len(refs), len(batches))
	}
	size := 0
	for i, ref := range refs {
		b := batches[i]
		if int(ref.Skip.Max()) > len(b.txs) {
			return 0, fmt.Errorf("%w: batch %s has no transaction %d", ErrRefs, ref.Digest.Short(), ref.Skip.Max()-1)
		}
		size, count = size+len(b.data), count+len(b.txs)
		for j := range ref.Skip.All() {
			size, count = size-b.txs[j].Size(), count-1
		}
		if size > limit {
			return 0, fmt.Errorf("%w: more than %d bytes", ErrRefs, limit)
		}
	}
	if count > payload.MaxTransactions {
		return 0, fmt.Errorf("%w: %w: %d transactions", ErrRefs, payload.ErrOversize, count)
	}
	return count, nil
}

// EncodeRefs is version u8 ‖ count u32 ‖ (digest ‖ skip length u32 ‖ skip bits, least significant first, without zero
// bytes at the end).
func EncodeRefs(refs []Ref) []byte {
	w := types.Writer{}
	w.U8(version)
	w.U32(uint32(len(refs)))
	for _, ref := range refs {
		w.Raw(ref.Digest[:])
		w.Var(ref.Skip)
	}
	return w.Bytes()
}

// DecodeRefs reads what EncodeRefs wrote and nothing else; a batch stands once.
func DecodeRefs(b []byte) ([]Ref, error) {
	r := types.NewReader(b)
	if v := r.U8(); v != version {
		r.Fail("references of version %d", v)
	}
	n := r.Count(MaxRefs, 32+4)
	refs, seen := make([]Ref, 0, n), make(map[types.Hash]bool, n)
	for range n {
		ref := Ref{Digest: r.Hash(), Skip: r.Var(MaxTxs / 8)}
		if k := len(ref.Skip); k > 0 && ref.Skip[k-1] == 0 {
			r.Fail("skip bits end in zeros")
		}
		if seen[ref.Digest] {
			r.Fail("batch %s stands twice", ref.Digest.Short())
		}
		seen[ref.Digest] = true
		refs = append(refs, ref)
	}
	if err := r.Finish(); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrRefs, err)
	}
	return refs, nil
}
