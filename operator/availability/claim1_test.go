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
	"github.com/espresso-avs/espresso/internal/testsize"
)

// The long run of G11 in docs/verification.md is `go test ./operator/availability -run TestClaim1 -timeout 0 -blocks
// 1000000`.
var (
	blocks = flag.Int("blocks", testsize.Choose(1000, 200), "blocks of TestClaim1")
	seed   = flag.Uint64("seed", 1, "seed of TestClaim1")
)

// fault is what a byzantine or crashed operator, or the relay, does with a request.
func (w *cluster) fault(rng *rand.Rand, honest func(ctx context.Context, raw []byte) ([]byte, error)) behaviour {
	switch kind := rng.IntN(5); kind {
	case 0:
		return crashed
	case 1:
		return hanging
	case 2: // knows nothing
		return func(context.Context, []byte) ([]byte, error) { return notFound(), nil }
	default: // lies: one bit, or the length
		at, bit, cut := rng.Uint64(), byte(1)<<rng.IntN(8), kind == 3 && rng.IntN(2) == 0
		return func(ctx context.Context, raw []byte) ([]byte, error) {
			answer, err := honest(ctx, raw)
			if err != nil || len(answer) == 0 {
				return answer, err
			}
			answer = bytes.Clone(answer)
			if cut {
				return answer[:at%uint64(len(answer))], nil
			}
			answer[at%uint64(len(answer))] ^= bit
			return answer, nil
		}
	}
}

// pick chooses operators at random while their stake stays below a third, not among the spared ones.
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

// Claims 1 and 3 in docs/tiramisu.md over random committees, payloads and faults, with the relay gone or lying and the
// committee among the faulty: whatever a quorum voted for is retrieved bit for bit by every honest operator with any f
// of the stake gone, crashed, hanging and lying together; and after repair with any f more. Nobody ever gets a wrong
// byte, and nobody honest is blamed.
func TestClaim1EveryDecidedPayloadIsRetrieved(t *testing.T) {
	for begin := 0; begin < *blocks; begin += 10 {
		synctest.Test(t, func(t *testing.T) { // an epoch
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

func (w *cluster) claim1(rng *rand.Rand, block int) {
	w.t.Helper()
	w.reset()
	proposer := types.OperatorIndex(rng.IntN(len(w.layers)))
	b, d, data := w.propose(proposer, 1+rng.IntN(3000))
	gone := pick(rng, w.weights, nil)
	w.vote(rng, b, d, gone)
	for i := range gone {
		w.act(w.fault(rng, w.layers[i].Serve), types.OperatorIndex(i))
	}
	document := encodePayload(&Data{Payload: data, Namespaces: b.Namespaces})
	w.relay.set(w.fault(rng, func(context.Context, []byte) ([]byte, error) { return document, nil }))
	if rng.IntN(2) == 0 { // what the certificate says is no promise
		b.DA = &types.AvailabilityCert{Signers: types.NewBitmap(types.OperatorIndex(rng.IntN(len(w.layers))),
			types.OperatorIndex(rng.IntN(len(w.layers))))}
	}
	retrieve := func(i int) {
		got, err := w.layers[i].Retrieve(w.t.Context(), b)
		if err != nil || !got.Sound || !bytes.Equal(got.Payload, data) {
			w.t.Fatalf("seed %d, block %d: weights %v without %v, operator %d: %v", *seed, block, w.weights, gone, i,
				err)
		}
	}
	for i := range w.layers {
		if !gone[i] {
			retrieve(i)
			delete(w.stores[i].payloads, key{testEpoch, b.Header.Payload}) // the next one needs the shares again
			w.layers[i].recent = nil
		}
	}
	more := pick(rng, w.weights, gone)
	for i := range more {
		w.act([]behaviour{crashed, hanging}[rng.IntN(2)], types.OperatorIndex(i))
	}
	for i := range w.layers {
		if !gone[i] && !more[i] {
			retrieve(i)
			break
		}
	}
	for r := range w.reasons() {
		if r.from != RelayIndex && !gone[int(r.from)] {
			w.t.Fatalf("seed %d, block %d: honest operator %d was blamed for %s", *seed, block, r.from, r.reason)
		}
	}
	time.Sleep(time.Hour) // penalties pass
}

// vote gives shares to a quorum only: those that are gone first, so that as few honest operators as possible hold one.
func (w *cluster) vote(rng *rand.Rand, b *types.Block, d *Dispersal, gone map[int]bool) {
	w.t.Helper()
	total, stake := types.Weight(0), types.Weight(0)
	for i, weight := range w.weights {
		total += weight
		if gone[i] {
			stake += weight
		}
	}
	for _, i := range rng.Perm(len(w.weights)) {
		if gone[i] || 3*stake > 2*total {
			continue
		}
		stake += w.weights[i]
		if err := w.layers[i].Accept(w.t.Context(), b, d.Share(types.OperatorIndex(i))); err != nil {
			w.t.Fatal(err)
		}
	}
	for i := range w.layers { // the proposer holds no more than its vote says
		k := key{testEpoch, b.Header.Payload}
		delete(w.stores[i].payloads, k)
		w.layers[i].recent, w.layers[i].dispersals = nil, nil
	}
	if 3*stake <= 2*total {
		w.t.Fatal("no quorum")
	}
}

// reset makes everybody honest again.
func (w *cluster) reset() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.acts, w.reports, w.asked = map[types.OperatorIndex]behaviour{}, nil, nil
	if w.relay == nil {
		w.relay = newMemoryRelay()
		for i, l := range w.layers {
			if i%2 == 0 {
				l.cfg.Relay = w.relay
			}
		}
	}
}

// The claim needs its bound: with more than f gone, some payload is not retrieved. So the test above can fail.
func TestClaim1NeedsItsBound(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newCluster(t, equal(6)...)
		b, d, _ := w.propose(0, 2000)
		w.vote(rand.New(rand.NewPCG(1, 1)), b, d, map[int]bool{5: true})
		held := 0
		for i := range w.layers { // keep one holder of less than a third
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
