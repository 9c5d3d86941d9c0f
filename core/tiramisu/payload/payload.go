package payload

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"iter"
	"math"
	"slices"

	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/tiramisu/simdhash"
	"github.com/espresso-avs/espresso/core/types"
)

// PrefixSize is the size of a transaction's length prefix in a payload.
const PrefixSize = 4

// MaxTransactions is the maximum number of transactions in a payload. A size limit alone is not enough, because an
// empty transaction takes only four bytes and every operator must index it.
const MaxTransactions = 1 << 18

// Errors for an invalid namespace table, and for transactions that exceed a limit.
var (
	ErrTable    = errors.New("invalid namespace table")
	ErrOversize = savoiardi.ErrOversize
)

// Transaction is a rollup transaction. The sequencer does not interpret its data.
type Transaction struct {
	Namespace types.NamespaceID
	Data      []byte
}

// Size returns the number of bytes that the transaction takes in a payload.
func (t Transaction) Size() int { return PrefixSize + len(t.Data) }

// Hash returns the transaction hash that Espresso's API uses ("TX~..."). It is the Keccak commitment of the Rust crate
// committable, over the tag "Transaction", the namespace as a little-endian u64, and the data with a little-endian
// length prefix.
func (t Transaction) Hash() types.Hash { return types.Keccak(t.appendHead(nil), t.Data) }

// appendHead appends the part of the hash preimage that precedes the data. Constant strings are terminated by two bytes
// that cannot occur in UTF-8.
func (t Transaction) appendHead(head []byte) []byte {
	head = append(head, "Transaction\xC0\x7Fnamespace\xC0\x7F"...)
	head = binary.LittleEndian.AppendUint64(head, uint64(t.Namespace))
	return binary.LittleEndian.AppendUint64(head, uint64(len(t.Data)))
}

// Hashes returns the hash of each transaction. It uses SIMD instructions if they are available.
func Hashes(txs []Transaction) []types.Hash {
	head := make([]byte, 0, 64)
	return simdhash.Keccak(len(txs), func(i int) ([]byte, []byte) {
		head = txs[i].appendHead(head[:0])
		return head, txs[i].Data
	})
}

// HashAll returns the hashes of all transactions in a payload, in order. The table must have passed CheckTable.
func HashAll(payload []byte, table []types.Namespace) []types.Hash {
	return Hashes(slices.Collect(All(payload, table)))
}

// Build builds a payload and its namespace table. Transactions keep their order within each namespace. It returns
// ErrOversize if they exceed limit bytes, or if there are too many transactions or namespaces.
func Build(txs []Transaction, limit int) ([]byte, []types.Namespace, error) {
	data, table, _, err := layOut(txs, limit)
	return data, table, err
}

// BuildHashed is like Build, but also takes the transactions' hashes and returns them in payload order.
func BuildHashed(txs []Transaction, hashes []types.Hash, limit int) ([]byte, []types.Namespace, []types.Hash, error) {
	data, table, order, err := layOut(txs, limit)
	if err != nil {
		return nil, nil, nil, err
	}
	sorted := make([]types.Hash, len(order))
	for to, from := range order {
		sorted[to] = hashes[from]
	}
	return data, table, sorted, nil
}

// layOut implements Build. It also returns the index in txs of the transaction at each position in the payload.
func layOut(txs []Transaction, limit int) (out []byte, table []types.Namespace, order []int, err error) {
	if len(txs) > MaxTransactions {
		return nil, nil, nil, fmt.Errorf("%w: %d transactions, limit %d", ErrOversize, len(txs), MaxTransactions)
	}
	size := 0
	for i := range txs {
		size += txs[i].Size()
		if size > min(limit, savoiardi.MaxPayload) {
			return nil, nil, nil, fmt.Errorf("%w: transaction %d exceeds the payload limit of %d bytes", ErrOversize,
				i, limit)
		}
	}
	order = make([]int, len(txs))
	for i := range order {
		order[i] = i
	}
	slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(txs[a].Namespace, txs[b].Namespace) })
	out = make([]byte, 0, size)
	for _, i := range order {
		t := &txs[i]
		out = binary.BigEndian.AppendUint32(out, uint32(len(t.Data)))
		out = append(out, t.Data...)
		if n := len(table); n == 0 || table[n-1].ID != t.Namespace {
			table = append(table, types.Namespace{ID: t.Namespace})
		}
		row := &table[len(table)-1]
		row.End, row.Count = uint32(len(out)), row.Count+1
	}
	if len(table) > types.MaxNamespaces {
		return nil, nil, nil, fmt.Errorf("%w: %d namespaces, limit %d", ErrOversize, len(table), types.MaxNamespaces)
	}
	return out, table, order, nil
}

// CheckTable validates a namespace table for a payload of size bytes, as every voter does. IDs and end offsets must be
// strictly ascending, and the last namespace must end at size. Each row's transaction count must be nonzero and fit in
// its bytes, and the total must not exceed MaxTransactions. Errors wrap ErrTable.
func CheckTable(table []types.Namespace, size uint64) error {
	if len(table) > types.MaxNamespaces {
		return fmt.Errorf("%w: %d namespaces, limit %d", ErrTable, len(table), types.MaxNamespaces)
	}
	end, count := uint32(0), uint64(0)
	for i, n := range table {
		if i > 0 && n.ID <= table[i-1].ID {
			return fmt.Errorf("%w: namespace %d follows %d", ErrTable, n.ID, table[i-1].ID)
		}
		if n.End <= end {
			return fmt.Errorf("%w: namespace %d ends at %d and begins at %d", ErrTable, n.ID, n.End, end)
		}
		if n.Count == 0 || uint64(n.Count)*PrefixSize > uint64(n.End-end) {
			return fmt.Errorf("%w: namespace %d counts %d transactions in %d bytes", ErrTable, n.ID, n.Count, n.End-end)
		}
		end, count = n.End, count+uint64(n.Count)
	}
	if count > MaxTransactions {
		return fmt.Errorf("%w: %d transactions, limit %d", ErrTable, count, MaxTransactions)
	}
	if uint64(end) != size {
		return fmt.Errorf("%w: ends at %d, the payload has %d bytes", ErrTable, end, size)
	}
	return nil
}

// HashTable returns the hash of the namespace table, which the payload commitment covers.
func HashTable(table []types.Namespace) types.Hash { return savoiardi.HashTable(table) }

// ClaimOf returns the descriptor of a block's payload: its commitment, size and table hash.
func ClaimOf(h *types.Header, table []types.Namespace) savoiardi.Claim {
	return savoiardi.Claim{Commitment: h.Payload, Size: h.PayloadSize, Table: HashTable(table)}
}

// Check validates a block's payload fields as far as possible without the data. It checks the size limit, the
// commitment of an empty payload, and the namespace table.
func Check(h *types.Header, table []types.Namespace) error {
	claim := savoiardi.Claim{Commitment: h.Payload, Size: h.PayloadSize}
	if err := claim.Check(); err != nil {
		return err
	}
	return CheckTable(table, h.PayloadSize)
}

// Find returns the byte range of a namespace in the payload, and reports whether the namespace is present. The table
// must have passed CheckTable.
func Find(table []types.Namespace, id types.NamespaceID) (start, end uint32, ok bool) {
	i, ok := row(table, id)
	if !ok {
		return 0, 0, false
	}
	if i > 0 {
		start = table[i-1].End
	}
	return start, table[i].End, true
}

func row(table []types.Namespace, id types.NamespaceID) (int, bool) {
	return slices.BinarySearchFunc(table, id, func(n types.Namespace, id types.NamespaceID) int {
		return cmp.Compare(n.ID, id)
	})
}

// Of iterates over the transactions of one namespace, given that namespace's bytes from a proof.
func Of(table []types.Namespace, id types.NamespaceID, namespace []byte) iter.Seq[[]byte] {
	count := uint32(0)
	if i, ok := row(table, id); ok {
		count = table[i].Count
	}
	return Transactions(namespace, count)
}

// Transactions iterates over up to count transactions in a namespace's bytes, and stops at the first invalid length
// prefix. The transactions alias namespace.
func Transactions(namespace []byte, count uint32) iter.Seq[[]byte] {
	return func(yield func([]byte) bool) {
		for ; count > 0 && len(namespace) >= PrefixSize; count-- {
			n := binary.BigEndian.Uint32(namespace)
			rest := namespace[PrefixSize:]
			if n > math.MaxInt32 || int(n) > len(rest) || !yield(rest[:n:n]) {
				return
			}
			namespace = rest[n:]
		}
	}
}

// All iterates over all transactions in a payload, in order. The table must have passed CheckTable. The transactions
// alias payload.
func All(payload []byte, table []types.Namespace) iter.Seq[Transaction] {
	return func(yield func(Transaction) bool) {
		start := uint32(0)
		for _, n := range table {
			for data := range Transactions(payload[start:n.End], n.Count) {
				if !yield(Transaction{n.ID, data}) {
					return
				}
			}
			start = n.End
		}
	}
}
