package savoiardi

import (
	"bytes"
	"errors"
	"math/rand/v2"
	"testing"

	"github.com/espresso-avs/espresso/core/types"
)

// dispersed is a payload together with the encoded shares of all operators.
type dispersed struct {
	weights []types.Weight
	p       *Params
	e       *Encoder
	payload []byte
	claim   Claim
	roots   []types.Hash
	shares  [][]byte
}

func disperse(t testing.TB, weights []types.Weight, payload []byte) *dispersed {
	t.Helper()
	d := &dispersed{weights: weights, p: mustParams(t, weights)}
	d.e = mustEncoder(t, d.p)
	d.disperse(t, payload)
	return d
}

// disperse disperses another payload in the same committee.
func (d *dispersed) disperse(t testing.TB, payload []byte) {
	t.Helper()
	var err error
	table := HashTable([]types.Namespace{{ID: 7, End: uint32(len(payload)), Count: 1}})
	if d.claim, err = d.e.Encode(payload, table, d.p.KeepAll()); err != nil {
		t.Fatal(err)
	}
	d.payload, d.roots, d.shares = payload, d.e.ShardRoots(), nil
	for i := range d.weights {
		share, err := d.e.AppendShare(nil, types.OperatorIndex(i))
		if err != nil {
			t.Fatal(err)
		}
		d.shares = append(d.shares, share)
	}
}

// verify decodes and verifies operator i's share bytes.
func (d *dispersed) verify(i types.OperatorIndex, b []byte) (Piece, error) {
	s, err := d.p.DecodeShare(i, d.claim.Size, b)
	if err != nil {
		return Piece{}, err
	}
	return d.p.Verify(d.claim, i, s)
}

func TestEveryShareVerifiesAndRoundTrips(t *testing.T) {
	rng := rand.New(rand.NewPCG(7, 7))
	for _, weights := range [][]types.Weight{{1}, {1, 2, 3, 4}, {1, 1000, 5}, ones(29), ones(60)} {
		for _, size := range []int{1, 1000, 40_000} {
			d := disperse(t, weights, randomPayload(rng, size))
			for i, b := range d.shares {
				if _, err := d.verify(types.OperatorIndex(i), b); err != nil {
					t.Fatalf("%d operators, %d bytes, share %d: %v", len(weights), size, i, err)
				}
				s, err := d.p.DecodeShare(types.OperatorIndex(i), d.claim.Size, b)
				if err != nil || !bytes.Equal(s.Append(nil), b) {
					t.Fatalf("share %d does not round trip: %v", i, err)
				}
				if of, err := ShareOperator(b); err != nil || int(of) != i {
					t.Fatalf("share %d says it is of %d: %v", i, of, err)
				}
			}
		}
	}
}

// A share with any flipped bit or a different length must be rejected.
func TestVerifyRejectsCorruptedShares(t *testing.T) {
	rng := rand.New(rand.NewPCG(8, 8))
	d := disperse(t, []types.Weight{1, 2, 1, 3}, randomPayload(rng, 700))
	for i, b := range d.shares {
		op := types.OperatorIndex(i)
		for at := range b {
			bad := bytes.Clone(b)
			bad[at] ^= 1 << rng.IntN(8)
			_, err := d.verify(op, bad)
			want := ErrProof
			if at == 0 {
				want = types.ErrMalformed
			} else if at < shareHead {
				want = ErrIndex
			}
			if !errors.Is(err, want) {
				t.Fatalf("share %d, byte %d flipped: %v, want %v", i, at, err, want)
			}
		}
		for _, bad := range [][]byte{nil, b[:1], b[:len(b)-1], append(bytes.Clone(b), 0), b[:len(b)-32]} {
			if _, err := d.verify(op, bad); !errors.Is(err, ErrLength) {
				t.Fatalf("share %d of %d bytes: %v", i, len(bad), err)
			}
		}
	}
}

// An operator must only accept its own shards, regardless of the index in the share.
func TestVerifyRejectsShareOfOtherOperator(t *testing.T) {
	d := disperse(t, ones(4), counting(3000)) // all shares are equally long
	for i := range d.shares {
		for j := range d.shares {
			if i == j {
				continue
			}
			if _, err := d.verify(types.OperatorIndex(i), d.shares[j]); !errors.Is(err, ErrIndex) {
				t.Errorf("share of %d offered to %d: %v", j, i, err)
			}
			forged := bytes.Clone(d.shares[j])
			forged[4] = byte(i)
			if _, err := d.verify(types.OperatorIndex(i), forged); !errors.Is(err, ErrProof) {
				t.Errorf("share of %d renamed to %d: %v", j, i, err)
			}
		}
		outside := bytes.Clone(d.shares[i])
		outside[4] = 4
		if _, err := d.verify(4, outside); !errors.Is(err, ErrLength) {
			t.Errorf("share offered outside of the committee: %v", err)
		}
	}
}

// A valid share must be rejected for a different size, table, code or commitment.
func TestShareIsBoundToItsClaim(t *testing.T) {
	d := disperse(t, ones(4), counting(3001))
	s, err := d.p.DecodeShare(1, d.claim.Size, d.shares[1])
	if err != nil {
		t.Fatal(err)
	}
	for name, claim := range map[string]Claim{
		"commitment": {types.Hash{1}, d.claim.Size, d.claim.Table},
		"size":       {d.claim.Commitment, d.claim.Size - 1, d.claim.Table}, // the same shard size
		"table":      {d.claim.Commitment, d.claim.Size, types.Hash{4}},
	} {
		if _, err := d.p.Verify(claim, 1, s); !errors.Is(err, ErrProof) {
			t.Errorf("another %s: %v", name, err)
		}
	}
	if _, err := d.p.Verify(Claim{EmptyCommitment, 0, types.Hash{}}, 1, s); !errors.Is(err, ErrLength) {
		t.Errorf("share of the empty payload: %v", err)
	}
	if _, err := d.p.VerifyHashed(d.claim, 1, s, make([]types.Hash, 1)); !errors.Is(err, ErrLength) {
		t.Errorf("too few roots: %v", err)
	}
}

func FuzzShare(f *testing.F) {
	d := disperse(f, []types.Weight{1, 2, 1, 3}, counting(700))
	for i, b := range d.shares {
		f.Add(uint32(i), b)
	}
	f.Add(uint32(9), []byte{1, 0, 0, 0, 9})
	f.Fuzz(func(t *testing.T, i uint32, b []byte) {
		op := types.OperatorIndex(i)
		s, err := d.p.DecodeShare(op, d.claim.Size, b)
		if err != nil {
			return
		}
		if !bytes.Equal(s.Append(nil), b) {
			t.Fatal("encode(decode(b)) is not b")
		}
		if _, err := d.p.Verify(d.claim, op, s); err == nil && !bytes.Equal(b, d.shares[i]) {
			t.Fatal("accepted a share that nobody made")
		}
	})
}
