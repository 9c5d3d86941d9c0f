package availability

import (
	"bytes"
	"context"
	"errors"
	"flag"
	"math/rand/v2"
	"testing"
	"testing/synctest"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// For the long run in docs/internals/verification.md, use
// `go test ./operator/availability -run TestClaim1 -timeout 0 -blocks 1000000`.
var (
	blocks = flag.Int("blocks", testsize.Choose(1000, 200), "blocks of TestClaim1")
	seed   = flag.Uint64("seed", 1, "seed of TestClaim1")
)

// fault returns a random way in which a Byzantine or crashed operator, or the relay, handles requests.
func (c *cluster) fault(rng *rand.Rand, honest func(ctx context.Context, raw []byte) ([]byte, error)) behaviour {
	switch kind := rng.IntN(5); kind {
	case 0:
		return crashed
	case 1:
		return hanging
	case 2: // responds with "not found"
		return func(context.Context, []byte) ([]byte, error) { return notFound(), nil }
	default: // corrupts one bit or the length
		at, bit, cut := rng.Uint64(), byte(1)<<rng.IntN(8), kind == 3 && rng.IntN(2) == 0
		return func(ctx context.Context, raw []byte) ([]byte, error) {
			response, err := honest(ctx, raw)
			if err != nil || len(response) == 0 {
				return response, err
			}
			response = bytes.Clone(response)
			if cut {
				return response[:at%uint64(len(response))], nil
			}
			response[at%uint64(len(response))] ^= bit
			return response, nil
		}
	}
}

// pick selects random operators that are not in spare, and that together have less than a third of the stake.
func pick(rng *rand.Rand, weights []types.Weight, spare map[int]bool) map[int]bool {
	total, stake, out := types.Weight(0), types.Weight(0), map[int]bool{}
	for _, w := range weights {
		total += w
	}
	for _, i := range rng.Perm(len(weights)) {
		if !spare[i] && 3*(stake+weights[i]) < total {
			stake += weights[i]
			out[i] = true
		}
	}
	return out
}

// This checks with random committees, payloads and faults that final payloads can be recovered and wrong data is never
// accepted (claims 1 and 3 in docs/internals/tiramisu.md). The relay is offline or dishonest, and the DA committee can
// be faulty. Every honest operator must retrieve exactly the payload that a quorum voted for, while less than a third
// of the stake crashes, hangs or lies. Once operators have restored their missing shares, that much stake again may
// fail. No operator may return wrong data or report an honest operator.
func TestClaim1EveryDecidedPayloadIsRetrieved(t *testing.T) {
	for begin := 0; begin < *blocks; begin += 10 {
		synctest.Test(t, func(t *testing.T) { // each run simulates one epoch
			rng := rand.New(rand.NewPCG(*seed, uint64(begin)))
			weights := make([]types.Weight, 4+rng.IntN(12))
			for i := range weights {
				weights[i] = 1 + types.Weight(rng.Uint64N(1<<(1+rng.Uint64N(10))))
			}
			w := newCluster(t, weights...)
			for block := begin; block < min(begin+10, *blocks); block++ {
				w.claim1(rng, block)
			}
		})
	}
}

func (c *cluster) claim1(rng *rand.Rand, block int) {
	c.t.Helper()
	c.reset()
	proposer := types.OperatorIndex(rng.IntN(len(c.layers)))
	b, d, data := c.propose(proposer, 1+rng.IntN(3000))
	gone := pick(rng, c.weights, nil)
	c.vote(rng, b, d, gone)
	for i := range gone {
		c.act(c.fault(rng, c.layers[i].Serve), types.OperatorIndex(i))
	}
	document := encodePayload(&Data{Payload: data, Namespaces: b.Namespaces})
	c.relay.set(c.fault(rng, func(context.Context, []byte) ([]byte, error) { return document, nil }))
	if rng.IntN(2) == 0 { // the signers of the DA certificate may not have the payload
		b.DA = &types.AvailabilityCert{Sig: types.Signature{1},
			Signers: types.NewBitmap(types.OperatorIndex(rng.IntN(len(c.layers))),
				types.OperatorIndex(rng.IntN(len(c.layers))))}
	}
	retrieve := func(i int) {
		got, err := c.layers[i].Retrieve(c.t.Context(), b)
		if err != nil || !got.Sound || !bytes.Equal(got.Payload, data) {
			c.t.Fatalf("seed %d, block %d: weights %v without %v, operator %d: %v", *seed, block, c.weights, gone, i,
				err)
		}
	}
	for i := range c.layers {
		if !gone[i] {
			retrieve(i)
			delete(c.stores[i].payloads, key{testEpoch, b.Header.Payload}) // force the next operator to use shares too
			c.layers[i].recent = nil
		}
	}
	more := pick(rng, c.weights, gone)
	for i := range more {
		c.act([]behaviour{crashed, hanging}[rng.IntN(2)], types.OperatorIndex(i))
	}
	for i := range c.layers {
		if !gone[i] && !more[i] {
			retrieve(i)
			break
		}
	}
	for r := range c.reasons() {
		if r.from != RelayIndex && !gone[int(r.from)] {
			c.t.Fatalf("seed %d, block %d: honest operator %d was blamed for %s", *seed, block, r.from, r.reason)
		}
	}
	time.Sleep(time.Hour) // let penalties expire
}

// vote gives shares to a minimal quorum. It starts with the faulty operators, so that as few honest ones as possible
// hold a share.
func (c *cluster) vote(rng *rand.Rand, b *types.Block, d *Dispersal, gone map[int]bool) {
	c.t.Helper()
	total, stake := types.Weight(0), types.Weight(0)
	for i, weight := range c.weights {
		total += weight
		if gone[i] {
			stake += weight
		}
	}
	for _, i := range rng.Perm(len(c.weights)) {
		if gone[i] || 3*stake > 2*total {
			continue
		}
		stake += c.weights[i]
		if err := c.layers[i].Accept(c.t.Context(), b, d.Share(types.OperatorIndex(i))); err != nil {
			c.t.Fatal(err)
		}
	}
	for i := range c.layers { // delete the payload everywhere, so that even the proposer has only its share
		k := key{testEpoch, b.Header.Payload}
		delete(c.stores[i].payloads, k)
		c.layers[i].recent, c.layers[i].dispersals = nil, nil
	}
	if 3*stake <= 2*total {
		c.t.Fatal("no quorum")
	}
}

// reset makes all operators honest again.
func (c *cluster) reset() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.acts, c.reports, c.asked = map[types.OperatorIndex]behaviour{}, nil, nil
	if c.relay == nil {
		c.relay = newMemoryRelay()
		for i, l := range c.layers {
			if i%2 == 0 {
				l.cfg.Relay = c.relay
			}
		}
	}
}

// If more than f of the stake is offline, retrieval can fail. This shows that the test above can detect a failure.
func TestClaim1NeedsItsBound(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newCluster(t, equal(6)...)
		b, d, _ := w.propose(0, 2000)
		w.vote(rand.New(rand.NewPCG(1, 1)), b, d, map[int]bool{5: true})
		held := 0
		// Crash all share holders but one. The remaining one has less than a third of the stake.
		for i := range w.layers {
			if holds, err := w.layers[i].Holds(b); err == nil && holds {
				if held++; held > 1 {
					w.act(crashed, types.OperatorIndex(i))
				}
			}
		}
		if _, err := w.layers[5].Retrieve(t.Context(), b); !errors.Is(err, ErrUnavailable) {
			t.Errorf("retrieved from a third: %v", err)
		}
	})
}
