package batch

import (
	"bytes"
	"errors"
	"fmt"

	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
)

// MaxRefs is the maximum number of references in one payload.
const MaxRefs = 256

// MaxEncodedRefs is the maximum size of an encoded list of references.
const MaxEncodedRefs = 1 + 4 + MaxRefs*(32+4+MaxTxs/8)

// Ref includes a batch in a payload, except for the transactions that another batch or an earlier block has already
// ordered. References are sent alongside a proposal, like the namespace table. They are not hashed, because the payload
// that they resolve to must match the block's commitment.
type Ref struct {
	Digest types.Hash
	Skip   types.Bitmap // Indexes of the transactions to skip.
}

// ErrRefs is wrapped by every error for invalid references.
var ErrRefs = errors.New("invalid batch references")

// Merge resolves references to a payload of at most limit bytes and its namespace table. batches[i] must be the batch
// of refs[i]. The transactions are grouped by namespace and otherwise keep the order of the references, so the result
// is deterministic. txs lists their hashes in payload order. data may alias a batch and must not be modified.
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
	return bytes.Join(parts, nil), table, txs, nil // Join avoids zeroing the memory first.
}

// countTransactions returns the number of transactions that refs select. It rejects references that exceed a limit
// before any memory is allocated for them.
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

// EncodeRefs returns version u8 ‖ count u32 ‖ (digest ‖ skip length u32 ‖ skip bits). The skip bits start with the
// least significant bit and have no trailing zero bytes.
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

// DecodeRefs decodes the output of EncodeRefs. It returns ErrRefs for any other input, or if a batch appears twice.
func DecodeRefs(b []byte) ([]Ref, error) {
	r := types.NewReader(b)
	if v := r.U8(); v != version {
		r.Fail("unsupported references version %d", v)
	}
	n := r.Count(MaxRefs, 32+4)
	refs, seen := make([]Ref, 0, n), make(map[types.Hash]bool, n)
	for range n {
		ref := Ref{Digest: r.Hash(), Skip: r.Var(MaxTxs / 8)}
		if k := len(ref.Skip); k > 0 && ref.Skip[k-1] == 0 {
			r.Fail("skip bitmap ends with a zero byte")
		}
		if seen[ref.Digest] {
			r.Fail("duplicate batch %s", ref.Digest.Short())
		}
		seen[ref.Digest] = true
		refs = append(refs, ref)
	}
	if err := r.Finish(); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrRefs, err)
	}
	return refs, nil
}
