package savoiardi

import (
	"bytes"
	"errors"
	"flag"
	"math/rand/v2"
	"testing"

	"github.com/espresso-avs/espresso/core/types"
)

// For a long run, use `go test ./core/tiramisu/savoiardi -run TestClaimsHoldForManyBlocks -blocks 1000000`.
var (
	blocks = flag.Int("blocks", 1000, "blocks of TestClaimsHoldForManyBlocks")
	seed   = flag.Uint64("seed", 1, "seed of TestClaimsHoldForManyBlocks")
)

// The test checks the three guarantees in docs/internals/tiramisu.md for random committees, payloads and faults. A
// payload is recoverable without any f of the stake, dispersal sends at most 3.9 times its size, and corrupted shares
// are rejected.
func TestClaimsHoldForManyBlocks(t *testing.T) {
	rng := rand.New(rand.NewPCG(*seed, 11))
	var d *dispersed
	for block := range *blocks {
		if block%10 == 0 { // Start a new epoch.
			weights := make([]types.Weight, 1+rng.IntN(20))
			for i := range weights {
				weights[i] = 1 + types.Weight(rng.Uint64N(1<<(1+rng.Uint64N(16))))
			}
			d = disperse(t, weights, []byte{0})
		}
		d.disperse(t, randomPayload(rng, 1+rng.IntN(3000)))
		order, sum := rng.Perm(d.p.Operators()), total(d.weights)
		var rest []int
		gone := uint64(0) // The missing stake stays below one third.
		for _, i := range order {
			if w := uint64(d.weights[i]); 3*(gone+w) < sum {
				gone += w
				continue
			}
			rest = append(rest, i)
		}
		if got, err := d.recoverFrom(t, rest); err != nil || !bytes.Equal(got, d.payload) {
			t.Fatalf("seed %d, block %d: weights %v without %v: %v", *seed, block, d.weights, rest, err)
		}
		sent := 0
		for _, s := range d.shares {
			sent += len(s) - shareHead
		}
		if bound := 39*len(d.payload)/10 + d.p.N*align + d.p.Operators()*32*16; sent > bound {
			t.Fatalf("seed %d, block %d: %d bytes sent for %d", *seed, block, sent, len(d.payload))
		}
		i := rng.IntN(len(d.shares))
		bad := bytes.Clone(d.shares[i])
		bad[shareHead+rng.IntN(len(bad)-shareHead)] ^= 1 << rng.IntN(8)
		if _, err := d.verify(types.OperatorIndex(i), bad); !errors.Is(err, ErrProof) {
			t.Fatalf("seed %d, block %d: corrupted share %d: %v", *seed, block, i, err)
		}
	}
}
