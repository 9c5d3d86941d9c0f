package store

import (
	"fmt"

	"github.com/espresso-avs/espresso/core/types"
)

const (
	recordVersion = 1
	// maxData bounds a share or payload record.
	maxData = 1 << 30
	// maxAgenda bounds the agenda: two plans and a seed, with room.
	maxAgenda = 64 << 10
	// maxTable bounds a stake table: types.MaxOperators rows of an address, a key, a weight and a socket.
	maxTable = types.MaxOperators * 1024
)

// Tip is the end of the decided chain, with what proves and continues it.
type Tip struct {
	Height types.Height
	Hash   types.Hash
	Tree   types.Tree   // frontier with the tip in it
	Agenda []byte       // of the coming epochs, as Decide was given it
	Child  *types.Block // one view later; Cert certifies it, so the tip is final (R6)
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

// encodeData wraps bytes that this package does not look into.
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

// opaque reads what encodeData wrote, of at most limit bytes.
func opaque(b []byte, limit int) ([]byte, error) {
	data, err := decodeData(b)
	if err == nil && len(data) > limit {
		err = fmt.Errorf("%d bytes, limit %d", len(data), limit)
	}
	return data, err
}

// decodeContents gives the keys of a height's transactions.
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

// contentsHashes gives only their hashes.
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
