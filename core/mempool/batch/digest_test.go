package batch

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
)

func batchUnder(t *testing.T, p types.Protocol) *Batch {
	t.Helper()
	var txs []payload.Transaction
	for i := range 70 {
		txs = append(txs, tx(types.NamespaceID(i%3), fmt.Sprint(i)))
	}
	b, err := MakeHashed(p, Author{3, 2}, 9, txs, payload.Hashes(txs))
	if err != nil {
		t.Fatal(err)
	}
	return b
}

func TestDigestFollowsProtocolVersion(t *testing.T) {
	prefix := []byte("espresso/batch/v1")
	first := batchUnder(t, types.ProtocolBase)
	if raw := first.Encode(); raw[0] != 1 || first.Digest() != sha256.Sum256(slices.Concat(prefix, raw)) {
		t.Errorf("protocol 1: version %d, digest %s", raw[0], first.Digest())
	}
	second := batchUnder(t, types.ProtocolSuspension)
	raw := second.Encode()
	hashed := slices.Concat(prefix, raw[:len(raw)-second.Size()])
	for txs := range slices.Chunk(second.Transactions(), 32) {
		run := [1 + 32*32]byte{4}
		for i, tx := range txs {
			h := tx.Hash()
			copy(run[1+32*i:], h[:])
		}
		sum := sha256.Sum256(run[:])
		hashed = append(hashed, sum[:]...)
	}
	if raw[0] != 2 || second.Digest() != sha256.Sum256(hashed) {
		t.Errorf("protocol 2: version %d, digest %s", raw[0], second.Digest())
	}
	if !first.Fits(types.ProtocolSuspension) || second.Fits(types.ProtocolBase) {
		t.Error("a protocol takes the batches of earlier ones, and none of later ones")
	}
}

func TestDigestDependsOnEveryBit(t *testing.T) {
	b := batchUnder(t, types.ProtocolLatest)
	raw, digest := b.Encode(), b.Digest()
	if read, err := Decode(raw); err != nil || read.Digest() != digest || !bytes.Equal(read.Encode(), raw) {
		t.Fatalf("read back as another batch: %v", err)
	}
	for bit := range 8 * len(raw) {
		bent := bytes.Clone(raw)
		bent[bit/8] ^= 1 << (bit % 8)
		if other, err := Decode(bent); err == nil && other.Digest() == digest {
			t.Errorf("bit %d is free", bit)
		}
	}
}

// BenchmarkDigest hashes a full batch of 512-byte transactions.
func BenchmarkDigest(b *testing.B) {
	var txs []payload.Transaction
	for i := range 2000 {
		txs = append(txs, tx(0, fmt.Sprintf("%512d", i)))
	}
	full, err := MakeHashed(types.ProtocolLatest, Author{}, 1, txs, payload.Hashes(txs))
	if err != nil {
		b.Fatal(err)
	}
	for b.Loop() {
		full.Digest()
	}
}
