package bls

import (
	"encoding/binary"
	"fmt"

	"github.com/consensys/gnark-crypto/ecc/bn254"

	"github.com/espresso-avs/espresso/core/types"
)

// Claim is one signature check: a signature on a digest, and the single or aggregate key to verify it with.
type Claim struct {
	Key    *PreparedKey
	Digest types.Hash
	Sig    types.Signature
}

// VerifyAll verifies a batch of signatures with one final exponentiation, and is as strict as verifying each one.
// Errors wrap ErrPoint or ErrSignature.
//
// It checks e(Σ rᵢσᵢ, g2) = Π e(rᵢH(mᵢ), keyᵢ), where r₀ = 1 and the other weights are 128-bit values derived from a
// hash of the whole batch. An attacker therefore cannot choose invalid signatures that cancel out. This is the small
// exponents test of Bellare, Garay and Rabin (1998), made deterministic by the hash. Signatures by the same key share
// one pairing, and mergeSameDigest combines many signatures on the same digest.
func VerifyAll(claims ...Claim) error {
	claims, err := mergeSameDigest(claims)
	if err != nil {
		return err
	}
	if len(claims) == 1 {
		return claims[0].Key.Verify(claims[0].Digest, claims[0].Sig)
	}
	if len(claims) == 0 {
		return nil
	}
	points, keys, err := combine(claims)
	if err != nil {
		return err
	}
	return pairingIsOne(points, keys)
}

// combine returns the pairing inputs: Σ rᵢσᵢ paired with g2, and each key paired with −Σ rᵢH(mᵢ) over its signatures.
// σᵢ is a signature, mᵢ its digest and rᵢ its pseudorandom weight.
func combine(claims []Claim) (points []bn254.G1Affine, keys []*lines, err error) {
	seed := transcript(claims)
	sums, keys := [][]term{nil}, []*lines{&g2GenLines}
	at := make(map[types.Hash]int, len(claims)) // Position of each key in keys.
	for i, c := range claims {
		s, err := ParseG1(c.Sig)
		if err != nil {
			return nil, nil, err
		}
		if c.Key.identity {
			return nil, nil, fmt.Errorf("%w: the key is the identity", ErrSignature)
		}
		r := weight{a: 1}
		if i > 0 {
			r = drawWeight(seed, i)
		}
		k, again := at[c.Key.id]
		if !again {
			k, at[c.Key.id] = len(keys), len(keys)
			sums, keys = append(sums, nil), append(keys, c.Key.lines())
		}
		h := MapToG1(c.Digest)
		h.Neg(&h)
		sums[0], sums[k] = append(sums[0], r.of(s)), append(sums[k], r.of(h))
	}
	for _, terms := range sums {
		points = append(points, weightedSum(terms))
	}
	return points, keys, nil
}

// transcript returns a hash of all keys, digests and signatures in the batch.
func transcript(claims []Claim) types.Hash {
	b := make([]byte, 0, len(claims)*(32+32+64))
	for i := range claims {
		b = append(b, claims[i].Key.id[:]...)
		b = append(b, claims[i].Digest[:]...)
		b = append(b, claims[i].Sig[:]...)
	}
	return types.Keccak(b)
}

// draw derives the i-th 128-bit value from seed.
func draw(seed types.Hash, i int) [16]byte {
	var n [8]byte
	binary.BigEndian.PutUint64(n[:], uint64(i))
	h := types.Keccak(seed[:], n[:])
	return [16]byte(h[:])
}
