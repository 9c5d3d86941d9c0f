package bls

import (
	"fmt"

	"github.com/consensys/gnark-crypto/ecc"
	"github.com/consensys/gnark-crypto/ecc/bn254"
	"github.com/consensys/gnark-crypto/ecc/bn254/fr"

	"github.com/espresso-avs/espresso/core/types"
)

// mergeThreshold is the number of signatures on one digest at which merging pays off. For fewer signatures, one pairing
// each is cheaper than summing their keys.
const mergeThreshold = 8

// mergeSameDigest replaces each large group of signatures on the same digest, such as the timeouts of a view, with a
// single equivalent check.
func mergeSameDigest(claims []Claim) ([]Claim, error) {
	if len(claims) < mergeThreshold {
		return claims, nil
	}
	by := make(map[types.Hash][]Claim, len(claims))
	var order []types.Hash
	for _, c := range claims {
		if len(by[c.Digest]) == 0 {
			order = append(order, c.Digest)
		}
		by[c.Digest] = append(by[c.Digest], c)
	}
	out := make([]Claim, 0, len(order))
	for _, digest := range order {
		same := by[digest]
		if len(same) < mergeThreshold {
			out = append(out, same...)
			continue
		}
		one, err := mergeChecks(same)
		if err != nil {
			return nil, err
		}
		out = append(out, one)
	}
	return out, nil
}

// mergeChecks combines signatures on the same digest into one check of Σ rᵢσᵢ against Σ rᵢkeyᵢ, which passes only if
// every signature is valid. The 128-bit weights come from a hash of all inputs, so invalid signatures cannot be chosen
// to cancel out. With a plain sum, two invalid signatures could pass together, and a certificate that later included
// only one of them would be invalid.
func mergeChecks(same []Claim) (Claim, error) {
	sigs, keys := make([]bn254.G1Affine, len(same)), make([]bn254.G2Affine, len(same))
	weights := make([]fr.Element, len(same))
	seed := transcript(same)
	for i := range same {
		if same[i].Key.identity {
			return Claim{}, fmt.Errorf("%w: the key is the identity", ErrSignature)
		}
		s, err := ParseG1(same[i].Sig)
		if err != nil {
			return Claim{}, err
		}
		sigs[i], keys[i] = s, same[i].Key.point
		r := draw(seed, i)
		weights[i].SetBytes(r[:])
	}
	var sig bn254.G1Affine
	var key bn254.G2Affine
	one := ecc.MultiExpConfig{NbTasks: 1} // Use a single task, because callers run their own goroutines.
	if _, err := sig.MultiExp(sigs, weights, one); err != nil {
		return Claim{}, fmt.Errorf("sum %d signatures: %w", len(same), err)
	}
	if _, err := key.MultiExp(keys, weights, one); err != nil {
		return Claim{}, fmt.Errorf("sum %d keys: %w", len(same), err)
	}
	return Claim{Key: prepare(key), Digest: same[0].Digest, Sig: types.Signature(EncodeG1(&sig))}, nil
}
