package savoiardi

import (
	"bytes"
	"errors"
	"math/bits"
	"math/rand/v2"
	"testing"

	"github.com/espresso-avs/espresso/core/types"
)

// recoverFrom verifies and collects the shares of the operators in order, until there are enough.
func (d *dispersed) recoverFrom(t testing.TB, operators []int) ([]byte, error) {
	t.Helper()
	r, err := NewRecovery(d.p, d.claim)
	if err != nil {
		t.Fatal(err)
	}
	for _, i := range operators {
		piece, err := d.verify(types.OperatorIndex(i), d.shares[i])
		if err != nil {
			t.Fatalf("share %d: %v", i, err)
		}
		if err := r.Add(piece); err != nil {
			t.Fatal(err)
		}
	}
	return r.Recover(d.e, d.p.KeepNone())
}

// The test tries every set with more than one third of the stake, and expects the exact payload.
func TestRecoverySucceedsForEveryThirdOfStake(t *testing.T) {
	rng := rand.New(rand.NewPCG(9, 9))
	for _, weights := range [][]types.Weight{ones(4), {5, 1, 1, 1}, {1, 2, 3, 4, 5}, {100, 100, 100, 1, 1, 1, 1}, {7}} {
		d := disperse(t, weights, randomPayload(rng, 1+rng.IntN(6000)))
		tried := 0
		for set := range 1 << len(weights) {
			stake, members := uint64(0), []int(nil)
			for s := set; s != 0; s &= s - 1 {
				i := bits.TrailingZeros(uint(s))
				stake, members = stake+uint64(weights[i]), append(members, i)
			}
			if !aboveThird(stake, total(weights)) {
				continue
			}
			tried++
			if got, err := d.recoverFrom(t, members); err != nil || !bytes.Equal(got, d.payload) {
				t.Fatalf("weights %v, set %b: %v", weights, set, err)
			}
		}
		if tried == 0 {
			t.Fatal("no set was tried")
		}
	}
}

// The test uses larger committees and both codes. A random f of the stake is offline, and just enough of the rest
// responds.
func TestRecoveryWithAnyThirdGone(t *testing.T) {
	rng := rand.New(rand.NewPCG(10, 10))
	for _, n := range []int{16, 28, 48, 49, 100, 200} {
		weights := make([]types.Weight, n)
		for i := range weights {
			weights[i] = types.Weight(1 + rng.IntN(1000))
		}
		for _, size := range []int{1, 5_000, 300_000} {
			d := disperse(t, weights, randomPayload(rng, size))
			order, stake, members := rng.Perm(n), uint64(0), []int(nil)
			for _, i := range order {
				if aboveThird(stake, total(weights)) {
					break
				}
				stake, members = stake+uint64(weights[i]), append(members, i)
			}
			if got, err := d.recoverFrom(t, members); err != nil || !bytes.Equal(got, d.payload) {
				t.Fatalf("n = %d, %d bytes: %v", n, size, err)
			}
		}
	}
}

func TestTooFewShardsDoNotRecover(t *testing.T) {
	d := disperse(t, ones(4), counting(5000))
	if _, err := d.recoverFrom(t, []int{2}); !errors.Is(err, ErrTooFew) {
		t.Errorf("one of four: %v", err)
	}
	if _, err := d.recoverFrom(t, []int{2, 2, 2}); !errors.Is(err, ErrTooFew) {
		t.Errorf("one of four, three times: %v", err)
	}
}

func TestRecoveryRejectsPieceOfOtherPayload(t *testing.T) {
	a, b := disperse(t, ones(4), counting(5000)), disperse(t, ones(4), counting(5001))
	piece, err := b.verify(0, b.shares[0])
	if err != nil {
		t.Fatal(err)
	}
	r, err := NewRecovery(a.p, a.claim)
	if err != nil {
		t.Fatal(err)
	}
	for _, p := range []Piece{piece, {}} {
		if err := r.Add(p); !errors.Is(err, ErrClaim) {
			t.Errorf("added: %v", err)
		}
	}
	if _, err := NewRecovery(a.p, Claim{Commitment: EmptyCommitment}); !errors.Is(err, ErrClaim) {
		t.Errorf("recovery of the empty payload: %v", err)
	}
}

// garble disperses shards that are not a valid encoding, with a commitment that matches them.
func garble(t testing.TB, weights []types.Weight, payload []byte, change func(shards [][]byte)) *dispersed {
	t.Helper()
	d := disperse(t, weights, payload)
	size := d.p.ShardSize(d.claim.Size)
	shards := make([][]byte, 0, d.p.N)
	for i, b := range d.shares {
		_, count := d.p.Range(types.OperatorIndex(i))
		for j := range count {
			shards = append(shards, bytes.Clone(b[shareHead+j*size:shareHead+(j+1)*size]))
		}
	}
	change(shards)
	d.roots = make([]types.Hash, d.p.N)
	for s := range shards {
		HashShards(d.roots[s:s+1], shards[s], size)
	}
	var h hasher
	tr := h.tree(d.roots)
	d.claim.Commitment = Commit(d.p.Code, d.claim.Size, d.claim.Table, tr.root())
	for i := range d.shares {
		first, count := d.p.Range(types.OperatorIndex(i))
		share := Share{Operator: types.OperatorIndex(i), Data: bytes.Join(shards[first:first+count], nil),
			Proof: tr.prove(nil, first, first+count)}
		d.shares[i] = share.Append(nil)
	}
	return d
}

// If a commitment is not a valid encoding, every share still verifies. Every set of shares must then fail with
// ErrBadEncoding, so that all nodes agree.
func TestRecoveryFailsForAllSubsetsOfBadEncoding(t *testing.T) {
	rng := rand.New(rand.NewPCG(11, 11))
	for _, n := range []int{4, 7, 49} {
		k := mustParams(t, ones(n)).K
		for name, change := range map[string]func([][]byte){
			"garbage parity": func(s [][]byte) { copy(s[len(s)-1], randomPayload(rng, len(s[0]))) },
			"one parity bit": func(s [][]byte) { s[k+rng.IntN(len(s)-k)][0] ^= 1 },
			"one data bit":   func(s [][]byte) { s[0][5] ^= 4 },
			"all parity wrong": func(s [][]byte) {
				clear(bytes.Join(s[k:], nil))
				for _, p := range s[k:] {
					p[1] ^= 0xff
				}
			},
			"shards swapped":   func(s [][]byte) { s[0], s[1] = s[1], s[0] },
			"padding not zero": func(s [][]byte) { s[k-1][len(s[0])-1] ^= 1 },
		} {
			d := garble(t, ones(n), counting(4001), change)
			for range 20 {
				members := rng.Perm(n)[:n/3+1+rng.IntN(n-n/3)]
				if got, err := d.recoverFrom(t, members); !errors.Is(err, ErrBadEncoding) {
					t.Fatalf("n = %d, %s, from %v: %d bytes, %v", n, name, members, len(got), err)
				}
			}
		}
	}
}

// This is the control for the previous test. If no shard is changed, the payload is recovered.
func TestUngarbledCodewordRecovers(t *testing.T) {
	d := garble(t, ones(7), counting(4001), func([][]byte) {})
	if got, err := d.recoverFrom(t, []int{6, 5, 4}); err != nil || !bytes.Equal(got, d.payload) {
		t.Fatal(err)
	}
}
