package coin

import (
	"fmt"
	"io"
	"math/big"
	"slices"

	"github.com/consensys/gnark-crypto/ecc"
	"github.com/consensys/gnark-crypto/ecc/bn254"
	"github.com/consensys/gnark-crypto/ecc/bn254/fr"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/types"
)

// Dealing is a publicly verifiable sharing of a secret polynomial p, or the sum of several such sharings. With N
// shares, public[x] is g1^p(x) for x = 0…N, and shares[x-1] is key^p(x), where key belongs to the owner of share x.
type Dealing struct {
	version uint8
	dealers []dealer // In ascending order of index.
	public  []bn254.G1Affine
	shares  []bn254.G2Affine
}

// dealer is one operator's contribution to p(0). The dealer proves that it knows its secret, because otherwise the last
// dealer could cancel the secrets of the others. Its signature authenticates the contribution.
type dealer struct {
	index    types.OperatorIndex
	secret   bn254.G1Affine // g1 raised to the dealer's own p(0).
	nonce    bn254.G1Affine // Together with response, a Schnorr proof of knowledge of p(0).
	response fr.Element
	sig      types.Signature // Signature on the result of Table.statement.
}

// Deal creates one operator's dealing, an encrypted sharing of a new random secret. random must be a cryptographically
// secure source, and sign must sign with that operator's key.
func (t *Table) Deal(random io.Reader, index types.OperatorIndex,
	sign func(types.Statement) (types.Signature, error)) (*Dealing, error) {
	drawn := make([]fr.Element, t.split.Need+1) // The last element is the nonce of the proof.
	for i := range drawn {
		var wide [48]byte // 128 bits more than the order, so the bias is negligible
		if _, err := io.ReadFull(random, wide[:]); err != nil {
			return nil, fmt.Errorf("generate a polynomial: %w", err)
		}
		drawn[i].SetBytes(wide[:])
	}
	poly, nonce := drawn[:t.split.Need], drawn[t.split.Need]
	values := make([]fr.Element, t.split.Total+1)
	for x := range values {
		values[x] = eval(poly, uint64(x))
	}
	d := &Dealing{version: t.version(), public: bn254.BatchScalarMultiplicationG1(&g1, values),
		shares: make([]bn254.G2Affine, t.split.Total)}
	for i, owner := range t.owner {
		key := t.keys[owner].Point()
		d.shares[i].ScalarMultiplication(&key, values[i+1].BigInt(new(big.Int)))
	}
	own := dealer{index: index, secret: d.public[0]}
	own.nonce.ScalarMultiplication(&g1, nonce.BigInt(new(big.Int)))
	c := t.challenge(&own)
	own.response.Mul(&c, &poly[0]).Add(&own.response, &nonce)
	var err error
	if own.sig, err = sign(t.statement(&own)); err != nil {
		return nil, fmt.Errorf("sign a dealing: %w", err)
	}
	d.dealers = []dealer{own}
	return d, nil
}

// challenge returns the Fiat-Shamir challenge for a dealer's Schnorr proof.
func (t *Table) challenge(d *dealer) (c fr.Element) {
	secret, nonce, key := bls.EncodeG1(&d.secret), bls.EncodeG1(&d.nonce), t.keys[d.index].Hash()
	w := types.Writer{}
	w.U64(uint64(t.epoch))
	return scalars(types.Keccak(t.separator[:], w.Bytes(), key[:], secret[:], nonce[:]), 1)[0]
}

// statement returns the message that the dealer signs.
func (t *Table) statement(d *dealer) types.Dealing {
	secret, nonce, response := bls.EncodeG1(&d.secret), bls.EncodeG1(&d.nonce), d.response.Bytes()
	return types.Dealing{Epoch: t.epoch, Secret: types.Keccak(secret[:], nonce[:], response[:])}
}

// Dealers returns the operators whose secrets the dealing contains.
func (d *Dealing) Dealers() (b types.Bitmap) {
	for i := range d.dealers {
		b = b.With(d.dealers[i].index)
	}
	return b
}

// Sum combines dealings into one that shares the sum of their secrets. They must belong to the same table and have no
// dealer in common.
func Sum(parts ...*Dealing) (*Dealing, error) {
	if len(parts) == 0 {
		return nil, fmt.Errorf("%w: no dealings to aggregate", ErrDealing)
	}
	public, shares := make([]bn254.G1Jac, len(parts[0].public)), make([]bn254.G2Jac, len(parts[0].shares))
	out := &Dealing{version: parts[0].version}
	for _, p := range parts {
		if len(p.public) != len(public) || len(p.shares) != len(shares) {
			return nil, fmt.Errorf("%w: %d shares, want %d", ErrDealing, len(p.shares), len(shares))
		}
		for i := range public {
			public[i].AddMixed(&p.public[i])
		}
		for i := range shares {
			shares[i].AddMixed(&p.shares[i])
		}
		out.dealers = append(out.dealers, p.dealers...)
	}
	slices.SortFunc(out.dealers, func(a, b dealer) int { return int(a.index) - int(b.index) })
	for i := 1; i < len(out.dealers); i++ {
		if out.dealers[i].index == out.dealers[i-1].index {
			return nil, fmt.Errorf("%w: duplicate dealer %d", ErrDealing, out.dealers[i].index)
		}
	}
	out.public = bn254.BatchJacobianToAffineG1(public)
	out.shares = make([]bn254.G2Affine, len(shares))
	for i := range shares {
		out.shares[i].FromJacobian(&shares[i])
	}
	return out, nil
}

// Verify checks that the dealing shares one polynomial of the right degree, that every share is encrypted to its owner,
// and that each dealer knows and has signed its secret. It costs one pairing per operator and one per dealer. Errors
// wrap ErrDealing.
func (t *Table) Verify(d *Dealing) error {
	if len(d.dealers) == 0 || len(d.public) != t.split.Total+1 || len(d.shares) != t.split.Total {
		return fmt.Errorf("%w: %d dealers, %d and %d points", ErrDealing, len(d.dealers), len(d.public), len(d.shares))
	}
	seed := types.Keccak(d.Encode())
	for _, check := range []func(*Dealing, types.Hash) error{t.checkSecrets, t.checkDegree, t.checkShares} {
		if err := check(d, seed); err != nil {
			return err
		}
	}
	return nil
}

// checkSecrets checks that the dealers' secrets sum to p(0), and verifies each dealer's proof and signature.
func (t *Table) checkSecrets(d *Dealing, _ types.Hash) error {
	var sum bn254.G1Jac
	claims := make([]bls.Claim, len(d.dealers))
	for i := range d.dealers {
		o := &d.dealers[i]
		if int(o.index) >= len(t.keys) || i > 0 && o.index <= d.dealers[i-1].index {
			return fmt.Errorf("%w: dealer %d is unknown or out of order", ErrDealing, o.index)
		}
		var left, right bn254.G1Jac // response·g1 = nonce + challenge·secret
		c := t.challenge(o)
		left.FromAffine(&g1)
		left.ScalarMultiplication(&left, o.response.BigInt(new(big.Int)))
		right.FromAffine(&o.secret)
		right.ScalarMultiplication(&right, c.BigInt(new(big.Int)))
		if right.AddMixed(&o.nonce); !left.Equal(&right) {
			return fmt.Errorf("%w: invalid proof of knowledge from dealer %d", ErrDealing, o.index)
		}
		sum.AddMixed(&o.secret)
		claims[i] = bls.Claim{Key: t.keys[o.index].Prepare(), Digest: types.Digest(t.separator, t.statement(o)),
			Sig: o.sig}
	}
	if got := new(bn254.G1Affine).FromJacobian(&sum); !got.Equal(&d.public[0]) {
		return fmt.Errorf("%w: the secrets do not add up", ErrDealing)
	}
	if err := bls.VerifyAll(claims...); err != nil {
		return fmt.Errorf("%w: %w", ErrDealing, err)
	}
	return nil
}

// checkDegree checks that the points 0…N lie on a polynomial of degree below Need. That holds exactly if Σ
// q(x)·p(x)/Π_{y≠x}(x-y) = 0 for every q of degree N-Need. The check uses one q derived from a hash, which misses an
// invalid dealing with a probability of one over the group order (SCRAPE).
func (t *Table) checkDegree(d *Dealing, seed types.Hash) error {
	n := t.split.Total
	q := scalars(types.Keccak(seed[:], []byte("low")), n-t.split.Need+1)
	weights := make([]fr.Element, n+1)
	for x, below := range pointWeights(n) {
		weights[x] = eval(q, uint64(x))
		weights[x].Mul(&weights[x], &below)
	}
	var sum bn254.G1Jac
	if _, err := sum.MultiExp(d.public, weights, ecc.MultiExpConfig{NbTasks: 1}); err != nil {
		return fmt.Errorf("%w: %w", ErrDealing, err)
	}
	if !sum.Z.IsZero() {
		return fmt.Errorf("%w: the polynomial's degree is too high", ErrDealing)
	}
	return nil
}

// pointWeights returns 1/Π_{y≠x}(x-y) = (-1)^(n-x)/(x!·(n-x)!) for each x, where x and y range from 0 to n.
func pointWeights(n int) []fr.Element {
	factorial := make([]fr.Element, n+1)
	factorial[0].SetOne()
	for i := 1; i <= n; i++ {
		factorial[i].SetUint64(uint64(i))
		factorial[i].Mul(&factorial[i], &factorial[i-1])
	}
	inverse, out := fr.BatchInvert(factorial), make([]fr.Element, n+1)
	for x := range out {
		if out[x].Mul(&inverse[x], &inverse[n-x]); (n-x)%2 == 1 {
			out[x].Neg(&out[x])
		}
	}
	return out
}

// checkShares checks e(public[x], key of x's owner) = e(g1, shares[x]) for all shares in one batch, with weights
// derived from a hash. It costs one pairing per owner.
func (t *Table) checkShares(d *Dealing, seed types.Hash) error {
	for x := range d.shares {
		if !d.shares[x].IsInSubGroup() { // The cofactor has small factors, which a weight could cancel.
			return fmt.Errorf("%w: share %d: %w", ErrDealing, x+1, bls.ErrPoint)
		}
	}
	weights := scalars(types.Keccak(seed[:], []byte("given")), t.split.Total)
	var right bn254.G2Jac
	if _, err := right.MultiExp(d.shares, weights, ecc.MultiExpConfig{NbTasks: 1}); err != nil {
		return fmt.Errorf("%w: %w", ErrDealing, err)
	}
	var neg bn254.G1Affine
	neg.Neg(&g1)
	left, keys := []bn254.G1Affine{neg}, []bn254.G2Affine{*new(bn254.G2Affine).FromJacobian(&right)}
	for x := 0; x < t.split.Total; {
		owner, n := t.owner[x], t.split.Shares[t.owner[x]]
		var sum bn254.G1Jac
		if _, err := sum.MultiExp(d.public[x+1:x+1+n], weights[x:x+n], ecc.MultiExpConfig{NbTasks: 1}); err != nil {
			return fmt.Errorf("%w: %w", ErrDealing, err)
		}
		left, keys, x = append(left, *new(bn254.G1Affine).FromJacobian(&sum)), append(keys, t.keys[owner].Point()), x+n
	}
	if ok, err := bn254.PairingCheck(left, keys); err != nil || !ok {
		return fmt.Errorf("%w: a share does not match its owner's key", ErrDealing)
	}
	return nil
}
