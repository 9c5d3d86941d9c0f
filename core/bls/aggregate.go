package bls

import (
	"fmt"
	"sync"

	"github.com/consensys/gnark-crypto/ecc/bn254"

	"github.com/espresso-avs/espresso/core/types"
)

// lines holds the precomputed line evaluations of a G2 point, which make pairings with it about one third cheaper.
type lines = [2][len(bn254.LoopCounter)]bn254.LineEvaluationAff

// AggregateKey is a sum of public keys. Copies of it are independent of each other.
type AggregateKey struct {
	g1 bn254.G1Jac
	g2 bn254.G2Jac
}

// AggregateKeys returns the sum of keys. The sum of no keys is the identity, for which no signature verifies.
func AggregateKeys(keys ...*PublicKey) AggregateKey {
	var a AggregateKey
	a.g1.FromAffine(new(bn254.G1Affine))
	a.g2.FromAffine(new(bn254.G2Affine))
	for _, k := range keys {
		a.Add(k)
	}
	return a
}

// Add adds k to the sum.
func (a *AggregateKey) Add(k *PublicKey) {
	a.g1.AddMixed(&k.g1)
	a.g2.AddMixed(&k.g2)
}

// Sub subtracts k from the sum.
func (a *AggregateKey) Sub(k *PublicKey) {
	var n1 bn254.G1Affine
	var n2 bn254.G2Affine
	a.g1.AddMixed(n1.Neg(&k.g1))
	a.g2.AddMixed(n2.Neg(&k.g2))
}

// G1 returns the G1 sum encoded as x ‖ y. The identity is encoded as zeros.
func (a *AggregateKey) G1() [64]byte {
	var p bn254.G1Affine
	p.FromJacobian(&a.g1)
	return EncodeG1(&p)
}

// G2 returns the G2 sum in the EVM precompile's encoding. The identity is encoded as zeros.
func (a *AggregateKey) G2() [128]byte {
	var p bn254.G2Affine
	p.FromJacobian(&a.g2)
	return EncodeG2(&p)
}

// Prepare returns a key that is optimized for verifying many signatures.
func (a *AggregateKey) Prepare() *PreparedKey {
	var p bn254.G2Affine
	p.FromJacobian(&a.g2)
	return prepare(p)
}

// PreparedKey verifies signatures for a single or aggregate key. It caches about 17 KiB of precomputed data the first
// time it is used in a pairing. It is safe for concurrent use.
type PreparedKey struct {
	point    bn254.G2Affine
	id       types.Hash // Hash of point.
	identity bool
	once     sync.Once // once guards the computation of the field fixed.
	fixed    *lines
}

func prepare(p bn254.G2Affine) *PreparedKey {
	return &PreparedKey{point: p, id: keyID(&p), identity: p.IsInfinity()}
}

// lines computes the key's precomputed pairing data (line evaluations) on first use. Keys that are only ever combined
// by mergeChecks never need them.
func (k *PreparedKey) lines() *lines {
	k.once.Do(func() {
		l := bn254.PrecomputeLines(k.point)
		k.fixed = &l
	})
	return k.fixed
}

func keyID(p *bn254.G2Affine) types.Hash {
	b := EncodeG2(p)
	return types.Keccak(b[:])
}

// Prepare returns a key that is optimized for verifying many signatures.
func (p *PublicKey) Prepare() *PreparedKey { return prepare(p.g2) }

// Verify checks that e(sig, g2) = e(H(digest), key). Errors wrap ErrPoint or ErrSignature.
func (k *PreparedKey) Verify(digest types.Hash, s types.Signature) error {
	p, err := ParseG1(s)
	if err != nil {
		return err
	}
	if k.identity {
		return fmt.Errorf("%w: the key is the identity", ErrSignature)
	}
	h := MapToG1(digest)
	h.Neg(&h)
	return pairingIsOne([]bn254.G1Affine{p, h}, []*lines{&g2GenLines, k.lines()})
}

// scratch pools buffers for copies of lines. The pairing overwrites its input, and allocating 17 KiB per key for every
// signature would put pressure on the garbage collector.
var scratch = sync.Pool{New: func() any { return new([]lines) }}

// pairingIsOne returns nil if the product of the pairings is one, and ErrSignature otherwise.
func pairingIsOne(points []bn254.G1Affine, keys []*lines) error {
	buf := scratch.Get().(*[]lines)
	defer scratch.Put(buf)
	*buf = (*buf)[:0]
	for _, k := range keys {
		*buf = append(*buf, *k)
	}
	if ok, err := bn254.PairingCheckFixedQ(points, *buf); err != nil || !ok {
		return ErrSignature
	}
	return nil
}

// Verify checks a signature by a single key. Errors wrap ErrPoint or ErrSignature.
func Verify(key *PublicKey, digest types.Hash, s types.Signature) error {
	return verify(key.g2, digest, s)
}

// VerifyAggregate checks an aggregate signature against an aggregate key. Errors wrap ErrPoint or ErrSignature.
func VerifyAggregate(a *AggregateKey, digest types.Hash, s types.Signature) error {
	var q bn254.G2Affine
	q.FromJacobian(&a.g2)
	if q.IsInfinity() {
		return fmt.Errorf("%w: the key is the identity", ErrSignature)
	}
	return verify(q, digest, s)
}

func verify(q bn254.G2Affine, digest types.Hash, s types.Signature) error {
	p, err := ParseG1(s)
	if err != nil {
		return err
	}
	h := MapToG1(digest)
	h.Neg(&h)
	ok, err := bn254.PairingCheck([]bn254.G1Affine{p, h}, []bn254.G2Affine{g2Gen, q})
	if err != nil || !ok {
		return ErrSignature
	}
	return nil
}

// Aggregate returns the sum of sigs without verifying them. It fails if sigs is empty or contains an invalid point.
func Aggregate(sigs []types.Signature) (types.Signature, error) {
	if len(sigs) == 0 {
		return types.Signature{}, fmt.Errorf("%w: nothing to aggregate", ErrPoint)
	}
	var sum bn254.G1Jac
	sum.FromAffine(new(bn254.G1Affine))
	for i := range sigs {
		p, err := ParseG1(sigs[i])
		if err != nil {
			return types.Signature{}, fmt.Errorf("signature %d: %w", i, err)
		}
		sum.AddMixed(&p)
	}
	var out bn254.G1Affine
	out.FromJacobian(&sum)
	return types.Signature(EncodeG1(&out)), nil
}
