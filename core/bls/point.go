package bls

import (
	"errors"
	"fmt"
	"math/big"

	"github.com/consensys/gnark-crypto/ecc/bn254"
	"github.com/consensys/gnark-crypto/ecc/bn254/fp"

	"github.com/espresso-avs/espresso/core/types"
)

// Errors for invalid signatures and keys.
var (
	// ErrPoint means that the bytes do not encode a valid point: a coordinate is not below the field size, or the point
	// is off the curve, outside the subgroup or the identity.
	ErrPoint = errors.New("not a valid curve point")
	// ErrSignature means that the signature is a valid point but does not verify.
	ErrSignature = errors.New("signature does not verify")
)

var (
	_, _, g1Gen, g2Gen = bn254.Generators()
	g2GenLines         = bn254.PrecomputeLines(g2Gen)
	curveB             = fp.NewElement(3)
)

// HashToG1 maps a digest to the curve in the same way as EigenLayer's BN254 library. Starting at x = digest mod p, it
// increments x until x^3+3 is a square. y is that square raised to the power (p+1)/4.
func HashToG1(digest types.Hash) [64]byte {
	p := MapToG1(digest)
	return EncodeG1(&p)
}

// MapToG1 is like HashToG1, but returns the point instead of its encoding.
func MapToG1(digest types.Hash) bn254.G1Affine {
	var x, y, rhs fp.Element
	x.SetBigInt(new(big.Int).SetBytes(digest[:]))
	one := fp.One()
	for {
		rhs.Square(&x).Mul(&rhs, &x).Add(&rhs, &curveB)
		if y.Sqrt(&rhs) != nil {
			return bn254.G1Affine{X: x, Y: y}
		}
		x.Add(&x, &one)
	}
}

// EncodeG1 encodes p as big-endian x ‖ y. The identity is encoded as zeros.
func EncodeG1(p *bn254.G1Affine) (out [64]byte) {
	x, y := p.X.Bytes(), p.Y.Bytes()
	copy(out[:32], x[:])
	copy(out[32:], y[:])
	return out
}

// EncodeG2 encodes p in the EVM precompile's order: x imaginary, x real, y imaginary, y real. The identity is encoded
// as zeros.
func EncodeG2(p *bn254.G2Affine) (out [128]byte) {
	for i, e := range []*fp.Element{&p.X.A1, &p.X.A0, &p.Y.A1, &p.Y.A0} {
		b := e.Bytes()
		copy(out[32*i:], b[:])
	}
	return out
}

// ParseG1 decodes the output of EncodeG1. It returns ErrPoint for an invalid point or the identity.
func ParseG1(b [64]byte) (p bn254.G1Affine, err error) {
	if p.X, err = parseField(b[:32]); err != nil {
		return p, err
	}
	if p.Y, err = parseField(b[32:]); err != nil {
		return p, err
	}
	if p.IsInfinity() || !p.IsOnCurve() { // the cofactor of G1 is 1
		return p, fmt.Errorf("%w: G1", ErrPoint)
	}
	return p, nil
}

// ParseG2 decodes the output of EncodeG2. It returns ErrPoint for an invalid point, a point outside the subgroup or the
// identity.
func ParseG2(b [128]byte) (bn254.G2Affine, error) {
	p, err := ParseTwist(b)
	if err == nil && !p.IsInSubGroup() {
		err = fmt.Errorf("%w: G2", ErrPoint)
	}
	return p, err
}

// ParseTwist is like ParseG2, but skips the expensive subgroup check. Use it for points that are summed first, and
// check the sum. Errors wrap ErrPoint.
func ParseTwist(b [128]byte) (p bn254.G2Affine, err error) {
	for i, e := range []*fp.Element{&p.X.A1, &p.X.A0, &p.Y.A1, &p.Y.A0} {
		if *e, err = parseField(b[32*i : 32*i+32]); err != nil {
			return p, err
		}
	}
	if p.IsInfinity() || !p.IsOnCurve() {
		return p, fmt.Errorf("%w: G2", ErrPoint)
	}
	return p, nil
}

func parseField(b []byte) (e fp.Element, err error) {
	if err := e.SetBytesCanonical(b); err != nil {
		return e, fmt.Errorf("%w: coordinate not below the field size", ErrPoint)
	}
	return e, nil
}
