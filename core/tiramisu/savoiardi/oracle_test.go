package savoiardi

import (
	"crypto/sha256"
	"encoding/binary"
	"math/rand/v2"
	"testing"

	"github.com/espresso-avs/espresso/core/types"
)

// This file is a slow, recursive reference implementation of docs/internals/tiramisu.md and RFC 9162. It shares no code
// with the package.

func slowNode(level []types.Hash) types.Hash {
	if len(level) == 1 {
		return level[0]
	}
	split := 1
	for split*2 < len(level) {
		split *= 2
	}
	l, r := slowNode(level[:split]), slowNode(level[split:])
	return sha256.Sum256(append(append([]byte{1}, l[:]...), r[:]...))
}

func slowShardRoot(shard []byte) types.Hash {
	var leaves []types.Hash
	for len(shard) > 0 {
		n := min(1024, len(shard))
		leaves = append(leaves, sha256.Sum256(append([]byte{0}, shard[:n]...)))
		shard = shard[n:]
	}
	return slowNode(leaves)
}

func slowCommit(k, n int, code byte, size int, table types.Hash, shards [][]byte) types.Hash {
	var roots []types.Hash
	for _, s := range shards {
		roots = append(roots, slowShardRoot(s))
	}
	b := []byte{2, 1, code}
	b = binary.BigEndian.AppendUint32(b, uint32(k))
	b = binary.BigEndian.AppendUint32(b, uint32(n))
	b = binary.BigEndian.AppendUint64(b, uint64(size))
	b = append(b, table[:]...)
	root := slowNode(roots)
	return sha256.Sum256(append(b, root[:]...))
}

// gf multiplies in GF(2^8) modulo x^8+x^4+x^3+x^2+1, bit by bit.
func gf(a, b byte) (p byte) {
	for ; b != 0; b >>= 1 {
		if b&1 == 1 {
			p ^= a
		}
		carry := a & 0x80
		a <<= 1
		if carry != 0 {
			a ^= 0x1d
		}
	}
	return p
}

func gfInverse(a byte) byte {
	for x := 1; x < 256; x++ {
		if gf(a, byte(x)) == 1 {
			return byte(x)
		}
	}
	return 0
}

// slowMatrix returns the generator of the systematic Vandermonde code: V(r, c) = r^c, times the inverse of its first k
// rows.
func slowMatrix(k, n int) [][]byte {
	v := make([][]byte, n)
	for r := range v {
		v[r] = make([]byte, 2*k)
		x := byte(1)
		for c := range k {
			v[r][c] = x
			x = gf(x, byte(r))
		}
		if r < k {
			v[r][k+r] = 1
		}
	}
	top := make([][]byte, k)
	for r := range top {
		top[r] = append([]byte(nil), v[r]...)
	}
	for c := range k { // Gauss-Jordan
		for r := c; r < k; r++ {
			if top[r][c] != 0 {
				top[c], top[r] = top[r], top[c]
				break
			}
		}
		inv := gfInverse(top[c][c])
		for j := range top[c] {
			top[c][j] = gf(top[c][j], inv)
		}
		for r := range k {
			if f := top[r][c]; r != c && f != 0 {
				for j := range top[r] {
					top[r][j] ^= gf(f, top[c][j])
				}
			}
		}
	}
	out := make([][]byte, n)
	for r := range out {
		out[r] = make([]byte, k)
		for c := range k {
			for j := range k {
				out[r][c] ^= gf(v[r][j], top[j][k+c])
			}
		}
	}
	return out
}

func slowShards(k, n int, payload []byte) [][]byte {
	size := 64 * ((len(payload)+k-1)/k/64 + 1)
	if each := (len(payload) + k - 1) / k; each%64 == 0 {
		size = each
	}
	data := make([]byte, k*size)
	copy(data, payload)
	shards := make([][]byte, n)
	for r, row := range slowMatrix(k, n) {
		shards[r] = make([]byte, size)
		for c, f := range row {
			for j := range size {
				shards[r][j] ^= gf(f, data[c*size+j])
			}
		}
	}
	return shards
}

func randomPayload(rng *rand.Rand, size int) []byte {
	b := make([]byte, size)
	for i := range b {
		b[i] = byte(rng.Uint32())
	}
	return b
}

func ones(n int) []types.Weight {
	w := make([]types.Weight, n)
	for i := range w {
		w[i] = 1
	}
	return w
}

// The matrix code, the trees and the commitment must match the reference implementation, not just each other.
func TestCommitmentMatchesSpecification(t *testing.T) {
	rng := rand.New(rand.NewPCG(3, 3))
	for _, weights := range [][]types.Weight{ones(1), ones(3), {5, 1, 1}, ones(4)} {
		p := mustParams(t, weights)
		e := mustEncoder(t, p)
		for _, size := range []int{1, 63, 64, 65, 700, 2000, 9000} {
			payload, table := randomPayload(rng, size), types.Hash{7}
			claim, err := e.Encode(payload, table, p.KeepAll())
			if err != nil {
				t.Fatal(err)
			}
			shards := slowShards(p.K, p.N, payload)
			if want := slowCommit(p.K, p.N, 1, size, table, shards); claim.Commitment != want {
				t.Errorf("%d weights, %d bytes: commitment %s, want %s", len(weights), size, claim.Commitment, want)
			}
			for s, root := range e.ShardRoots() {
				if root != slowShardRoot(shards[s]) {
					t.Fatalf("root of shard %d differs", s)
				}
			}
		}
	}
}

// For all trees of up to 40 leaves, every range proof must give the reference root and have the length that proofLen
// predicts.
func TestRangeProofsReconstructRoot(t *testing.T) {
	rng := rand.New(rand.NewPCG(4, 4))
	var h hasher
	for n := 1; n <= 40; n++ {
		leaves := make([]types.Hash, n)
		for i := range leaves {
			leaves[i] = sha256.Sum256(randomPayload(rng, 8))
		}
		root, tr := slowNode(leaves), h.tree(append([]types.Hash(nil), leaves...))
		if tr.root() != root || h.root(append([]types.Hash(nil), leaves...)) != root {
			t.Fatalf("n = %d: roots differ", n)
		}
		for lo := range n {
			for hi := lo + 1; hi <= n; hi++ {
				proof := tr.prove(nil, lo, hi)
				if len(proof) != proofLen(n, lo, hi) {
					t.Fatalf("[%d, %d) of %d: %d hashes, want %d", lo, hi, n, len(proof), proofLen(n, lo, hi))
				}
				got, rest := h.join(n, lo, append([]types.Hash(nil), leaves[lo:hi]...), proof)
				if got != root || len(rest) != 0 {
					t.Fatalf("[%d, %d) of %d does not join to the root", lo, hi, n)
				}
			}
		}
	}
}

func mustEncoder(t testing.TB, p *Params) *Encoder {
	t.Helper()
	e, err := NewEncoder(p)
	if err != nil {
		t.Fatal(err)
	}
	return e
}
