package coin

import (
	"fmt"
	"slices"

	"github.com/consensys/gnark-crypto/ecc/bn254"

	"github.com/espresso-avs/espresso/core/types"
)

// Share is the published form of one secret share, the value of the dealing's polynomial p at X.
type Share struct {
	X         uint64
	Public    bn254.G1Affine // p(X) in the exponent of g1.
	Encrypted bn254.G2Affine // p(X) in the exponent of its owner's public key.
}

// Need returns the number of shares that determine the secret.
func (c *Coin) Need() int { return c.table.split.Need }

// Public returns the secret p(0) in the exponent of g1.
func (c *Coin) Public() bn254.G1Affine { return c.public[0] }

// Shares returns the shares of operator i in ascending order. An operator with little stake may have none.
func (c *Coin) Shares(i types.OperatorIndex) (out []Share) {
	at, _ := slices.BinarySearch(c.table.owner, i)
	for ; at < len(c.table.owner) && c.table.owner[at] == i; at++ {
		out = append(out, Share{X: uint64(at) + 1, Public: c.public[at+1], Encrypted: c.shares[at]})
	}
	return out
}

// PublicOf returns the same point as Coin.Public, given an encoded dealing and its hash from a final header. It needs
// no stake table and no pairing, because a quorum verified the dealing before it voted for that header. It rejects
// a sampled dealing. Errors wrap ErrDealing.
func PublicOf(hash types.Hash, raw []byte) (p bn254.G1Affine, err error) {
	if types.Keccak(raw) != hash {
		return p, fmt.Errorf("%w: the bytes do not have the hash %s", ErrDealing, hash)
	}
	r := types.NewReader(raw)
	if v := r.U8(); v != version {
		r.Fail("unsupported version %d, want %d", v, version)
	}
	r.Raw(make([]byte, r.Count(types.MaxOperators, dealerBytes)*dealerBytes))
	if p = readG1(r); r.Err() != nil {
		return p, fmt.Errorf("%w: %w", ErrDealing, r.Err())
	}
	return p, nil
}
