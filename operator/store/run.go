package store

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"sort"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/internal/hashsort"
)

// A run lists a decided block's transactions, sorted by hash. It is a version byte followed by entries of the form:
// first half of the hash ‖ namespace u64 ‖ index u32. Half of a hash is enough, because finding a second preimage takes
// 2^128 attempts.
const (
	halfHash = len(types.Hash{}) / 2
	runEntry = halfHash + 8 + 4
)

type run []byte // The concatenated entries.

func encodeRun(txs []Tx) []byte {
	type place struct {
		first uint64 // The first 8 bytes of the hash.
		at    int
	}
	order := make([]place, len(txs))
	for i := range txs {
		order[i] = place{binary.BigEndian.Uint64(txs[i].Hash[:]), i}
	}
	order = hashsort.Sorted(order, func(p place) uint64 { return p.first }, func(a, b place) int {
		if c := cmp.Compare(a.first, b.first); c != 0 {
			return c
		}
		return cmp.Or(txs[a.at].Hash.Compare(txs[b.at].Hash), cmp.Compare(a.at, b.at))
	})
	out := append(make([]byte, 0, 1+len(txs)*runEntry), recordVersion)
	for _, p := range order {
		t := &txs[p.at]
		out = append(out, t.Hash[:halfHash]...)
		out = binary.BigEndian.AppendUint64(out, uint64(t.Namespace))
		out = binary.BigEndian.AppendUint32(out, t.Index)
	}
	return out
}

func decodeRun(b []byte) (run, error) {
	data, err := decodeData(b)
	if err == nil && len(data)%runEntry != 0 {
		err = errors.New("truncated index entry")
	}
	return data, err
}

func (r run) len() int { return len(r) / runEntry }

func (r run) half(i int) []byte { return r[i*runEntry:][:halfHash] }

// find returns the first location of a transaction in the block.
func (r run) find(tx types.Hash) (ns types.NamespaceID, index uint32, ok bool) {
	i := sort.Search(r.len(), func(i int) bool { return bytes.Compare(r.half(i), tx[:halfHash]) >= 0 })
	if i == r.len() || !bytes.Equal(r.half(i), tx[:halfHash]) {
		return 0, 0, false
	}
	e := r[i*runEntry+halfHash:]
	return types.NamespaceID(binary.BigEndian.Uint64(e)), binary.BigEndian.Uint32(e[8:]), true
}

// hashes returns the transaction hashes, of which only the first half is filled in.
func (r run) hashes() []types.Hash {
	out := make([]types.Hash, r.len())
	for i := range out {
		copy(out[i][:], r.half(i))
	}
	return out
}
