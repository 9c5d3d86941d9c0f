package savoiardi

import (
	"bytes"
	"encoding/binary"
	"errors"
	"math/rand/v2"
	"runtime"
	"testing"
	"weak"

	"github.com/espresso-avs/espresso/core/types"
)

// counting returns a deterministic payload of consecutive 32-bit big-endian numbers, starting at 0.
func counting(size int) []byte {
	b := make([]byte, 0, size+4)
	for i := uint32(0); len(b) < size; i++ {
		b = binary.BigEndian.AppendUint32(b, i)
	}
	return b[:size]
}

// These commitments must never change. If an update to this package or the Reed-Solomon library changed one, the
// network would split.
func TestCommitmentsAreStable(t *testing.T) {
	for _, c := range []struct {
		operators, size int
		want            string
	}{
		{1, 1, "0xdb3e73609ce23ea4327e02ab7bf3511ffd97af9abffed5680fcdd2e9fc65bd41"},
		{4, 1000, "0x2eaec3fba9362558d5128f2e827ddf96ab9783938707e2bfe1d1c1fc036e5a01"},
		{4, 100_000, "0x1b275e9d1739fa98f60fb8ac23b7e0e4bf29db049da033cb527096430797f1c0"},
		{16, 100_000, "0x679308bdab24279387d0587e1c350197fd4d5d68cac3f320cd1fce9b7d3ae231"},
		{28, 5_000, "0x221810f2335c7b5ca39bbe883cbd4d536204eaa2e7488816467ab54d24dcbc3d"},
		{48, 100_000, "0xb61c002a51de28e9270c0027656eb8bcdca1369f21137d5b9d9aceb29dbcbf61"},
		{49, 100_000, "0xd1fda9351ce56b5334f0b0346d37618a3336659b8b347052d7f6117b7baa6fd2"},
		{100, 1 << 20, "0xaa471700373d7252f046c1e5f0f0d8574b7b2270b2a4c623b82d4d13a5552288"},
		{1000, 100_000, "0xee96449c2429c69e43ecc5a6031322455b7f3128c413e6c74e99f8c2b7901775"},
	} {
		p := mustParams(t, ones(c.operators))
		claim, err := mustEncoder(t, p).Encode(counting(c.size), types.Hash{1}, p.KeepNone())
		if err != nil || claim.Commitment.String() != c.want {
			t.Errorf("%d operators, %d bytes: %s, want %s (%v)", c.operators, c.size, claim.Commitment, c.want, err)
		}
	}
	if EmptyCommitment.String() != "0x90b87623ec41d81d82d2bb14df513a983a6435218280a35ac69ce5e70354d656" {
		t.Errorf("empty payload: %s", EmptyCommitment)
	}
}

// The result must not depend on the shards that are kept, the order in which byte ranges (stripes) are encoded or the
// number of workers.
func TestEncodingIsIndependentOfScheduling(t *testing.T) {
	rng := rand.New(rand.NewPCG(5, 5))
	for _, n := range []int{1, 4, 16, 60} {
		p := mustParams(t, ones(n))
		for _, size := range []int{1, 100, 70_000, 2_000_000} {
			payload := randomPayload(rng, size)
			whole := mustEncoder(t, p)
			want, err := whole.Encode(payload, types.Hash{2}, p.KeepAll())
			if err != nil {
				t.Fatal(err)
			}
			split := mustEncoder(t, p)
			if err := split.Start(payload, types.Hash{2}, p.KeepOf(types.OperatorIndex(n/2))); err != nil {
				t.Fatal(err)
			}
			a, b := split.Worker(0), split.Worker(1)
			for _, j := range rng.Perm(split.Stripes()) {
				w := a
				if j%2 == 1 {
					w = b
				}
				if err := w.Stripe(j); err != nil {
					t.Fatal(err)
				}
			}
			b.Roots(p.N/2, p.N)
			a.Roots(0, p.N/2)
			if got := split.Finish(); got != want {
				t.Fatalf("n = %d, %d bytes: %v, want %v", n, size, got, want)
			}
			x, errX := whole.AppendShare(nil, types.OperatorIndex(n/2))
			y, errY := split.AppendShare(nil, types.OperatorIndex(n/2))
			if errX != nil || errY != nil || !bytes.Equal(x, y) || len(x) != p.ShareLen(types.OperatorIndex(n/2),
				uint64(size)) {
				t.Fatalf("n = %d, %d bytes: shares differ (%v, %v)", n, size, errX, errY)
			}
		}
	}
}

// An encoder reuses its buffers, so data from an earlier payload must not leak into a later one.
func TestEncoderReuseDoesNotLeakData(t *testing.T) {
	rng := rand.New(rand.NewPCG(6, 6))
	p := mustParams(t, ones(7))
	reused := mustEncoder(t, p)
	for _, size := range []int{300_000, 10, 1_235, 5_000, 299_999, 64, 1} {
		payload := randomPayload(rng, size)
		want, _ := mustEncoder(t, p).Encode(payload, types.Hash{}, p.KeepAll())
		got, err := reused.Encode(payload, types.Hash{}, p.KeepNone())
		if err != nil || got != want {
			t.Fatalf("%d bytes: %v, want %v (%v)", size, got, want, err)
		}
	}
}

func TestAppendShareRejectsShardsThatWereNotKept(t *testing.T) {
	p := mustParams(t, ones(4))
	e := mustEncoder(t, p)
	if _, err := e.Encode(counting(5000), types.Hash{}, p.KeepOf(3)); err != nil {
		t.Fatal(err)
	}
	if _, err := e.AppendShare(nil, 3); err != nil {
		t.Errorf("kept share: %v", err)
	}
	for _, i := range []types.OperatorIndex{2, 4} {
		if _, err := e.AppendShare(nil, i); !errors.Is(err, ErrIndex) {
			t.Errorf("operator %d: %v", i, err)
		}
	}
}

func TestEncodeRejectsInvalidPayloadSize(t *testing.T) {
	p := mustParams(t, ones(4))
	e := mustEncoder(t, p)
	for _, payload := range [][]byte{nil, make([]byte, MaxPayload+1)} {
		if err := e.Start(payload, types.Hash{}, p.KeepNone()); !errors.Is(err, ErrOversize) {
			t.Errorf("%d bytes: %v", len(payload), err)
		}
	}
	for _, c := range []struct {
		claim Claim
		want  error
	}{
		{Claim{Size: MaxPayload + 1}, ErrOversize}, {Claim{Size: 1 << 63}, ErrOversize}, {Claim{Size: 0}, ErrClaim},
		{Claim{Commitment: EmptyCommitment, Size: 1}, ErrClaim}, {Claim{Commitment: EmptyCommitment}, nil},
		{Claim{Commitment: types.Hash{1}, Size: 1}, nil},
	} {
		if err := c.claim.Check(); !errors.Is(err, c.want) {
			t.Errorf("%v: %v, want %v", c.claim, err, c.want)
		}
	}
}

// Idle encoders are pooled, so they must not keep their last payload alive.
func TestEncoderReleaseFreesPayload(t *testing.T) {
	p := mustParams(t, ones(7))
	e := mustEncoder(t, p)
	encode := func() weak.Pointer[byte] {
		payload := counting(100_000)
		if _, err := e.Encode(payload, types.Hash{}, p.KeepNone()); err != nil {
			t.Fatal(err)
		}
		return weak.Make(&payload[0])
	}
	last := encode()
	e.Release()
	runtime.GC()
	if last.Value() != nil {
		t.Error("the payload is still in memory")
	}
	if _, err := e.Encode(counting(10), types.Hash{}, p.KeepNone()); err != nil {
		t.Fatal(err)
	}
}
