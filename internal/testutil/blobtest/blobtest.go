// Package blobtest builds blobs and their references for tests, including the blobs of a faulty author.
package blobtest

import (
	"crypto/sha256"
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
)

// Blob is an encoded blob.
type Blob struct {
	blob.Receipt
	Shares  [][]byte // by operator
	Opening []byte   // what an honest node serves
}

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// Encoder returns an encoder for a committee.
func Encoder(t testing.TB, weights []types.Weight) *savoiardi.Encoder {
	code, err := savoiardi.NewParams(weights)
	check(t, err)
	enc, err := savoiardi.NewEncoder(code)
	check(t, err)
	return enc
}

// New encodes txs for a committee. It takes Epoch, From and Namespace from r.
func New(t testing.TB, weights []types.Weight, r blob.Receipt, txs ...[]byte) *Blob {
	data, err := blob.Pack(txs)
	check(t, err)
	r.Size, r.Count = uint32(len(data)), uint32(len(txs))
	enc := Encoder(t, weights)
	claim, err := enc.Encode(data, r.Claim().Table, enc.Params().KeepAll())
	check(t, err)
	r.Commitment = claim.Commitment
	b := &Blob{Receipt: r, Opening: append([]byte{blob.OpeningData}, data...)}
	for i := range weights {
		share, err := enc.AppendShare(nil, types.OperatorIndex(i))
		check(t, err)
		b.Shares = append(b.Shares, share)
	}
	return b
}

// NewBad is like New, but commits to a wrong parity shard. Every share still verifies.
func NewBad(t testing.TB, weights []types.Weight, r blob.Receipt, txs ...[]byte) *Blob {
	b, enc := New(t, weights, r, txs...), Encoder(t, weights)
	code, size := enc.Params(), uint64(b.Size)
	var shards []byte
	for i, raw := range b.Shares {
		share, err := code.DecodeShare(types.OperatorIndex(i), size, raw)
		check(t, err)
		shards = append(shards, share.Data...)
	}
	shards[len(shards)-1] ^= 1
	roots, width := make([]types.Hash, code.N), code.ShardSize(size)
	savoiardi.HashShards(roots, shards, width)
	root, err := savoiardi.ShardTreeRoot(code.Code, roots)
	check(t, err)
	b.Commitment = savoiardi.Commit(code.Code, size, b.Claim().Table, root)
	for i := range b.Shares {
		share := savoiardi.Share{Operator: types.OperatorIndex(i)}
		first, count := code.Range(share.Operator)
		share.Data, share.Proof = shards[first*width:(first+count)*width], prove(roots, first, first+count)
		b.Shares[i] = share.Append(nil)
	}
	proof, err := code.ProveBadEncoding(enc, b.Claim(), b.Shares)
	check(t, err)
	b.Opening = append([]byte{blob.OpeningBadEncoding}, proof...)
	return b
}

// prove returns the Merkle proof of the leaves [lo, hi).
func prove(level []types.Hash, lo, hi int) (proof []types.Hash) {
	for ; len(level) > 1; lo, hi = lo/2, (hi+1)/2 {
		if lo%2 == 1 {
			proof = append(proof, level[lo-1])
		}
		if hi%2 == 1 && hi < len(level) {
			proof = append(proof, level[hi])
		}
		var above []types.Hash
		for pair := range slices.Chunk(level, 2) {
			node := pair[0]
			if len(pair) == 2 {
				node = sha256.Sum256(slices.Concat([]byte{1}, pair[0][:], pair[1][:]))
			}
			above = append(above, node)
		}
		level = above
	}
	return proof
}

// Sign returns the encoded reference for a receipt. There must be one key per operator, and nil keys do not sign.
func Sign(t testing.TB, separator types.Hash, r blob.Receipt, keys []*bls.SecretKey) []byte {
	ref := blob.Reference{Receipt: r}
	var sigs []types.Signature
	for i, key := range keys {
		if key != nil {
			ref.Signers = ref.Signers.With(types.OperatorIndex(i))
			sigs = append(sigs, key.Sign(types.Digest(separator, r)))
		}
	}
	var err error
	ref.Sig, err = bls.Aggregate(sigs)
	check(t, err)
	return ref.Encode(len(keys))
}
