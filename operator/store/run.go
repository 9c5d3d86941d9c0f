package store

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"sort"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/hashsort"
)

// A run has a decided block's transactions in order of their hashes: version u8 ‖ (half of the hash ‖ namespace u64 ‖
// index u32). Half a hash is enough: finding another transaction with the same one takes 2^128 tries.
const (
	halfHash = len(types.Hash{}) / 2
	runEntry = halfHash + 8 + 4
)

type run []byte // of entries

func encodeRun(txs []Tx) []byte {
	type place struct {
		first uint64 // bytes of the hash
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
		err = errors.New("a part of an entry")
	}
	return data, err
}

func (r run) len() int { return len(r) / runEntry }

func (r run) half(i int) []byte { return r[i*runEntry:][:halfHash] }

// find is the first place of a transaction.
func (r run) find(tx types.Hash) (ns types.NamespaceID, index uint32, ok bool) {
	i := sort.Search(r.len(), func(i int) bool { return bytes.Compare(r.half(i), tx[:halfHash]) >= 0 })
	if i == r.len() || !bytes.Equal(r.half(i), tx[:halfHash]) {
		return 0, 0, false
	}
	e := r[i*runEntry+halfHash:]
	return types.NamespaceID(binary.BigEndian.Uint64(e)), binary.BigEndian.Uint32(e[8:]), true
}

// hashes are those of the transactions, as far as they are kept.
func (r run) hashes() []types.Hash {
	out := make([]types.Hash, r.len())
	for i := range out {
		copy(out[i][:], r.half(i))
	}
	return out
}
