package coin

import (
	"fmt"

	"github.com/consensys/gnark-crypto/ecc/bn254"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/types"
)

const (
	version        = 1
	versionSampled = 2 // The layout is the same.
	dealerBytes    = 4 + 64 + 64 + 32 + 64
)

// MaxBytes is the maximum size of an encoded Dealing. It relies on NewSplit using at most 3n shares for n operators.
const MaxBytes = 5 + types.MaxOperators*dealerBytes + 64 + 3*types.MaxOperators*192

// Encode returns the canonical encoding, which takes about 230 bytes per dealer and 192 bytes per share.
func (d *Dealing) Encode() []byte {
	w := types.Writer{}
	w.U8(d.version)
	w.U32(uint32(len(d.dealers)))
	for i := range d.dealers {
		o := &d.dealers[i]
		secret, nonce, response := bls.EncodeG1(&o.secret), bls.EncodeG1(&o.nonce), o.response.Bytes()
		w.U32(uint32(o.index))
		for _, b := range [][]byte{secret[:], nonce[:], response[:], o.sig[:]} {
			w.Raw(b)
		}
	}
	for i := range d.public {
		b := bls.EncodeG1(&d.public[i])
		w.Raw(b[:])
	}
	for i := range d.shares {
		b := bls.EncodeG2(&d.shares[i])
		w.Raw(b[:])
	}
	return w.Bytes()
}

// SoleDealer returns the dealer of an encoded dealing, and reports whether the dealing declares exactly one. It does
// not read or validate the rest.
func SoleDealer(raw []byte) (types.OperatorIndex, bool) {
	r := types.NewReader(raw)
	v, n, i := r.U8(), r.U32(), types.OperatorIndex(r.U32())
	return i, r.Err() == nil && v == version && n == 1
}

// Hash returns the hash by which a header refers to the dealing.
func (d *Dealing) Hash() types.Hash { return types.Keccak(d.Encode()) }

// Decode decodes a dealing for this table. It only checks that the dealers are distinct members and that the points are
// on the curve, so the caller must still call Verify. Errors wrap ErrDealing.
func (t *Table) Decode(raw []byte) (*Dealing, error) {
	r := types.NewReader(raw)
	if v := r.U8(); v != t.version() {
		r.Fail("unsupported version %d, want %d", v, t.version())
	}
	d := &Dealing{version: t.version(), dealers: make([]dealer, r.Count(len(t.keys), dealerBytes))}
	if want := t.split.Total*192 + 64; r.Len() != len(d.dealers)*dealerBytes+want {
		r.Fail("%d bytes of points, want %d", r.Len()-len(d.dealers)*dealerBytes, want)
	}
	if r.Err() != nil {
		return nil, fmt.Errorf("%w: %w", ErrDealing, r.Err())
	}
	for i := range d.dealers {
		o := &d.dealers[i]
		o.index, o.secret, o.nonce = types.OperatorIndex(r.U32()), readG1(r), readG1(r)
		if int(o.index) >= len(t.keys) || i > 0 && o.index <= d.dealers[i-1].index {
			r.Fail("dealer %d is unknown or out of order", o.index)
		}
		response := r.Hash()
		if err := o.response.SetBytesCanonical(response[:]); err != nil {
			r.Fail("proof response: %v", err)
		}
		r.Raw(o.sig[:])
	}
	d.public, d.shares = make([]bn254.G1Affine, t.split.Total+1), make([]bn254.G2Affine, t.split.Total)
	for i := range d.public {
		d.public[i] = readG1(r)
	}
	for i := range d.shares {
		var b [128]byte
		if r.Raw(b[:]); r.Err() != nil {
			break
		}
		p, err := bls.ParseTwist(b)
		if err != nil {
			r.Fail("share %d: %v", i+1, err)
		}
		d.shares[i] = p
	}
	if err := r.Finish(); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrDealing, err)
	}
	return d, nil
}

func readG1(r *types.Reader) (p bn254.G1Affine) {
	var b [64]byte
	if r.Raw(b[:]); r.Err() != nil {
		return p
	}
	p, err := bls.ParseG1(b)
	if err != nil {
		r.Fail("%v", err)
	}
	return p
}
