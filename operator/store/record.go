package store

import (
	"fmt"

	"github.com/espresso-avs/espresso/core/types"
)

const (
	recordVersion = 1
	// maxData is the maximum size of a share or payload record.
	maxData = 1 << 30
	// maxAgenda is a generous limit on the encoded parameters of the current and upcoming epochs (Decided.Agenda).
	maxAgenda = 128 << 10
	// maxTable is the maximum size of a stake table, whose rows each have an address, a key, a weight and a socket.
	maxTable = types.MaxOperators * 1024
)

// Tip is the end of the decided chain, with its finality proof and the state that is needed to extend it.
type Tip struct {
	Height types.Height
	Hash   types.Hash
	Tree   types.Tree   // The frontier of the block tree, including the tip.
	Agenda []byte       // The encoded parameters of the current and upcoming epochs, as passed to Decide.
	Child  *types.Block // The block one view later. Cert certifies it, which makes the tip final (Rule R6).
	Cert   types.QC
}

func encodeTip(t *Tip) []byte {
	w := types.Writer{}
	w.Grow(len(t.Agenda) + 2048)
	w.U8(recordVersion)
	w.U64(uint64(t.Height))
	w.Raw(t.Hash[:])
	w.Tree(t.Tree)
	w.Var(t.Agenda)
	if w.Option(t.Child != nil) {
		w.Block(t.Child)
	}
	w.QC(&t.Cert)
	return w.Bytes()
}

func decodeTip(b []byte) (*Tip, error) {
	r := versioned(b)
	t := &Tip{Height: types.Height(r.U64()), Hash: r.Hash(), Tree: r.Tree(), Agenda: r.Var(maxAgenda)}
	if r.Option() {
		t.Child = r.Block()
	}
	t.Cert = r.QC()
	if err := r.Finish(); err != nil {
		return nil, err
	}
	return t, nil
}

func encodeSoundness(c *types.AvailabilityCert) []byte {
	w := types.Writer{}
	w.U8(recordVersion)
	w.AvailabilityCert(c)
	return w.Bytes()
}

func decodeSoundness(b []byte) (*types.AvailabilityCert, error) {
	r := versioned(b)
	c := r.AvailabilityCert()
	return c, r.Finish()
}

// encodeData prefixes opaque bytes with the record version.
func encodeData(data []byte) []byte {
	return append(append(make([]byte, 0, len(data)+1), recordVersion), data...)
}

func decodeData(b []byte) ([]byte, error) {
	r := versioned(b)
	if r.Err() != nil {
		return nil, r.Err()
	}
	return b[1:], nil
}

// opaque decodes the result of encodeData. It returns an error if the data is longer than limit.
func opaque(b []byte, limit int) ([]byte, error) {
	data, err := decodeData(b)
	if err == nil && len(data) > limit {
		err = fmt.Errorf("%d bytes, limit %d", len(data), limit)
	}
	return data, err
}

// decodeContents returns the transaction keys of one block, from a row of the index that version 0.1.0 wrote.
func decodeContents(b []byte) ([][]byte, error) {
	r := versioned(b)
	var keys [][]byte
	for range r.Count(len(b), txKeyBytes-1) {
		k := make([]byte, txKeyBytes)
		k[0] = kindTransaction
		r.Raw(k[1:])
		keys = append(keys, k)
	}
	return keys, r.Finish()
}

// contentsHashes returns the transaction hashes of one block, from a row of the index that version 0.1.0 wrote.
func contentsHashes(b []byte) ([]types.Hash, error) {
	keys, err := decodeContents(b)
	out := make([]types.Hash, len(keys))
	for i, key := range keys {
		copy(out[i][:], key[1:])
	}
	return out, err
}

func versioned(b []byte) *types.Reader {
	r := types.NewReader(b)
	if v := r.U8(); v != recordVersion {
		r.Fail("record version %d, want %d", v, recordVersion)
	}
	return r
}
