package savoiardi

import (
	"bytes"
	"errors"
	"math/rand/v2"
	"testing"

	"github.com/espresso-avs/espresso/core/types"
)

func TestProveRangeWorksForEveryRange(t *testing.T) {
	rng := rand.New(rand.NewPCG(12, 12))
	for _, n := range []int{1, 4, 49} {
		for _, size := range []int{1, 100, 1024, 3 * 1024, 10_000, 150_000} {
			d := disperse(t, ones(n), randomPayload(rng, size))
			for range 60 {
				start := rng.IntN(size)
				end := start + 1 + rng.IntN(size-start)
				proof, err := d.p.ProveRange(d.payload, d.roots, uint32(start), uint32(end))
				if err != nil {
					t.Fatal(err)
				}
				if len(proof.Head) >= ChunkSize || len(proof.Tail) >= ChunkSize {
					t.Fatalf("head %d and tail %d take more than a chunk each", len(proof.Head), len(proof.Tail))
				}
				if err := d.p.VerifyRange(d.claim, uint32(start), d.payload[start:end], proof); err != nil {
					t.Fatalf("n = %d, bytes %d to %d of %d: %v", n, start, end, size, err)
				}
			}
		}
	}
}

func TestVerifyRangeRejectsAnyWrongByte(t *testing.T) {
	rng := rand.New(rand.NewPCG(13, 13))
	d := disperse(t, ones(4), randomPayload(rng, 20_000))
	const start, end = 1500, 9000
	good, err := d.p.ProveRange(d.payload, d.roots, start, end)
	if err != nil {
		t.Fatal(err)
	}
	refuse := func(what string, claim Claim, at uint32, data []byte, p RangeProof, want error) {
		t.Helper()
		if err := d.p.VerifyRange(claim, at, data, &p); !errors.Is(err, want) {
			t.Errorf("%s: %v, want %v", what, err, want)
		}
	}
	flip := func(b []byte) []byte {
		b = bytes.Clone(b)
		b[rng.IntN(len(b))] ^= 1 << rng.IntN(8)
		return b
	}
	data := d.payload[start:end]
	for range 200 {
		refuse("data", d.claim, start, flip(data), *good, ErrProof)
		refuse("head", d.claim, start, data, RangeProof{flip(good.Head), good.Tail, good.Path}, ErrProof)
		refuse("tail", d.claim, start, data, RangeProof{good.Head, flip(good.Tail), good.Path}, ErrProof)
		path := append([]types.Hash(nil), good.Path...)
		path[rng.IntN(len(path))][rng.IntN(32)] ^= 1
		refuse("path", d.claim, start, data, RangeProof{good.Head, good.Tail, path}, ErrProof)
	}
	if shard := d.p.ShardSize(d.claim.Size); d.p.VerifyRange(d.claim, start+uint32(shard), data, good) == nil {
		t.Error("the range is accepted one shard further")
	}
	refuse("shorter", d.claim, start, data[:len(data)-1], *good, ErrLength)
	refuse("nothing", d.claim, start, nil, *good, ErrLength)
	refuse("behind the end", d.claim, 19_000, data, *good, ErrLength)
	refuse("longer path", d.claim, start, data, RangeProof{good.Head, good.Tail,
		append(append([]types.Hash(nil), good.Path...), types.Hash{})}, ErrLength)
	refuse("shorter path", d.claim, start, data, RangeProof{good.Head, good.Tail, good.Path[1:]}, ErrLength)
	refuse("other table", Claim{d.claim.Commitment, d.claim.Size, types.Hash{9}}, start, data, *good, ErrProof)
	refuse("oversize", Claim{d.claim.Commitment, MaxPayload + 1, d.claim.Table}, start, data, *good, ErrOversize)
	if err := (Code{d.p.K, d.p.N + 1}).VerifyRange(d.claim, start, data, good); err == nil {
		t.Error("another code is accepted")
	}
	for _, c := range []Code{{}, {1, 1}, {0, 5}, {-1, 5}, {2, 1 << 20}} {
		if err := c.VerifyRange(d.claim, start, data, good); !errors.Is(err, ErrParams) {
			t.Errorf("code %v: %v", c, err)
		}
	}
}

// FuzzRange checks that VerifyRange only accepts the payload's actual bytes, for any proof.
func FuzzRange(f *testing.F) {
	d := disperse(f, ones(4), counting(40_000))
	for _, r := range [][2]uint32{{0, 1}, {100, 9000}, {39_000, 40_000}, {0, 40_000}} {
		p, err := d.p.ProveRange(d.payload, d.roots, r[0], r[1])
		if err != nil {
			f.Fatal(err)
		}
		var path []byte
		for i := range p.Path {
			path = append(path, p.Path[i][:]...)
		}
		f.Add(r[0], d.payload[r[0]:r[1]], p.Head, p.Tail, path)
	}
	f.Fuzz(func(t *testing.T, start uint32, data, head, tail, path []byte) {
		p := &RangeProof{Head: head, Tail: tail}
		for len(path) >= 32 {
			p.Path = append(p.Path, types.Hash(path[:32]))
			path = path[32:]
		}
		if d.p.VerifyRange(d.claim, start, data, p) == nil &&
			!bytes.Equal(data, d.payload[start:int(start)+len(data)]) {
			t.Fatal("a wrong byte was accepted")
		}
	})
}
