package availability

import (
	"bytes"
	"context"
	"fmt"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
)

// memoryRelay is an in-memory relay. If act is set, it replaces the responses.
type memoryRelay struct {
	mu    sync.Mutex
	docs  map[types.Hash][]byte
	act   func(ctx context.Context, document []byte) ([]byte, error)
	asked int
}

func newMemoryRelay() *memoryRelay { return &memoryRelay{docs: map[types.Hash][]byte{}} }

func (r *memoryRelay) Put(_ context.Context, _ types.Epoch, c types.Hash, b []byte) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.docs[c] = bytes.Clone(b)
	return nil
}

func (r *memoryRelay) Get(ctx context.Context, c types.Hash, _ int) ([]byte, error) {
	r.mu.Lock()
	r.asked++
	document, act := bytes.Clone(r.docs[c]), r.act
	r.mu.Unlock()
	if act != nil {
		return act(ctx, document)
	}
	if document == nil {
		return nil, fmt.Errorf("relay: %w", ErrUnavailable)
	}
	return document, nil
}

func (r *memoryRelay) set(act func(context.Context, []byte) ([]byte, error)) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.act = act
}

// withRelay gives operator i a relay.
func (c *cluster) withRelay(i int, r Relay) {
	c.relays[i] = r
	c.restart(i)
}

// fetch retrieves a payload at operator i and returns how long that took.
func (c *cluster) fetch(i int, b *types.Block, want []byte) time.Duration {
	c.t.Helper()
	began := time.Now()
	got, err := c.layers[i].Retrieve(c.t.Context(), b)
	if err != nil || !got.Sound || !bytes.Equal(got.Payload, want) {
		c.t.Fatalf("operator %d: %v", i, err)
	}
	return time.Since(began)
}

// Retrieval uses only the relay while that responds. Operators are tried immediately if it fails or lies, and after a
// short delay if it hangs. The relay is used again later.
func TestRetrievePrefersRelayAndFallsBack(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newCluster(t, 1, 1, 1, 1)
		r := newMemoryRelay()
		w.withRelay(3, r)
		next := func() (*types.Block, []byte) {
			w.size += 100
			b, d, data := w.propose(0, 10_000+w.size)
			w.accept(b, d)
			if err := r.Put(t.Context(), testEpoch, b.Header.Payload,
				encodePayload(&Data{Payload: data, Namespaces: b.Namespaces})); err != nil {
				t.Fatal(err)
			}
			w.asked = nil
			return b, data
		}
		b, data := next()
		if took := w.fetch(3, b, data); took != 0 || len(w.asked) != 0 {
			t.Errorf("a good relay: %v, operators %v asked", took, w.asked)
		}
		for name, act := range map[string]func(context.Context, []byte) ([]byte, error){
			"dead":    func(context.Context, []byte) ([]byte, error) { return nil, errGone },
			"without": func(context.Context, []byte) ([]byte, error) { return nil, ErrUnavailable },
			"lying":   func(_ context.Context, d []byte) ([]byte, error) { d[len(d)-1] ^= 1; return d, nil },
			"cut":     func(_ context.Context, d []byte) ([]byte, error) { return d[:len(d)/2], nil },
			"table":   func(_ context.Context, d []byte) ([]byte, error) { d[12] ^= 1; return d, nil },
			"nothing": func(context.Context, []byte) ([]byte, error) { return nil, nil },
		} {
			r.set(act)
			b, data = next()
			if took := w.fetch(3, b, data); took != 0 || len(w.asked) == 0 {
				t.Errorf("a relay %s: %v, operators %v asked", name, took, w.asked)
			}
			time.Sleep(time.Hour) // let its penalty expire
		}
		for r := range w.reasons() {
			if r.from != RelayIndex {
				t.Errorf("operator %d was reported for the relay's data: %s", r.from, r.reason)
			}
		}
		if !w.reasons()[report{RelayIndex, WrongData}] || !w.reasons()[report{RelayIndex, Malformed}] {
			t.Errorf("the relay's lies have no reasons: %v", w.reasons())
		}
		r.set(func(ctx context.Context, _ []byte) ([]byte, error) { return hanging(ctx, nil) })
		b, data = next()
		if took := w.fetch(3, b, data); took != 250*time.Millisecond {
			t.Errorf("a hanging relay costs %v, want one hedge", took)
		}
		b, data = next()
		if took := w.fetch(3, b, data); took != 0 {
			t.Errorf("a relay that hung just now costs %v", took)
		}
		r.set(nil)
		time.Sleep(time.Hour)
		b, data = next()
		if took := w.fetch(3, b, data); took != 0 || len(w.asked) != 0 {
			t.Errorf("the relay is back: %v, operators %v asked", took, w.asked)
		}
	})
}

// Without a relay, each operator starts with a different signer of the DA certificate. If those fail, it uses shares.
func TestRetrievePrefersCommitteeOverShares(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		weights := make([]types.Weight, 16)
		for i := range weights {
			weights[i] = 1
		}
		w := newCluster(t, weights...)
		b, d, data := w.propose(0, 700_000)
		w.accept(b, d)
		members := []types.OperatorIndex{2, 3, 5}
		for _, i := range members {
			w.fetch(int(i), b, data)
		}
		certified := *b
		// A forged certificate can contain an index that is out of range.
		certified.DA = &types.AvailabilityCert{Signers: types.NewBitmap(members...).With(200),
			Sig: types.Signature{1}}
		served := map[types.OperatorIndex]int{}
		for i := 6; i < 16; i++ {
			w.asked = nil
			if took := w.fetch(i, &certified, data); took != 0 || len(w.asked) != 1 {
				t.Errorf("operator %d asked %v, took %v", i, w.asked, took)
				continue
			}
			served[w.asked[0]]++
		}
		if len(served) != 3 {
			t.Errorf("served by %v", served)
		}
		w.act(crashed, members[:2]...)
		w.act(hanging, members[2])
		for i := 6; i < 16; i++ {
			w.forget(i, b)
			if took := w.fetch(i, &certified, data); took > 250*time.Millisecond {
				t.Errorf("operator %d without the committee: %v", i, took)
			}
		}
	})
}

// The delay before the next source is also tried (the hedge delay) must be the recent p95 latency, not a constant.
func TestHedgeFollowsRecentLatency(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newCluster(t, 1, 1, 1, 1)
		slow := func(d time.Duration) behaviour {
			return func(ctx context.Context, raw []byte) ([]byte, error) {
				time.Sleep(d)
				return w.layers[0].Serve(ctx, raw)
			}
		}
		w.act(slow(60*time.Millisecond), 0)
		for i := range 40 {
			b, d, data := w.propose(0, 10_000+i)
			w.accept(b, d)
			if took := w.fetch(2, b, data); took != 60*time.Millisecond {
				t.Fatalf("payload %d took %v", i, took)
			}
		}
		w.act(hanging, 0)
		b, d, data := w.propose(0, 20_000)
		w.accept(b, d)
		if took := w.fetch(2, b, data); took != 60*time.Millisecond {
			t.Errorf("hedged after %v, the recent p95 is 60ms", took)
		}
	})
}

// Retrieval sends more requests whenever a short delay (the hedge delay) passes without a result. If the first sources
// hang, it therefore takes a few such delays, not a request timeout.
func TestHedgeIncreasesConcurrency(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		weights := make([]types.Weight, 31)
		for i := range weights {
			weights[i] = 1
		}
		w := newCluster(t, weights...)
		b, d, data := w.propose(30, 400_000)
		w.accept(b, d)
		// Operators 1 to 10 hang. They are asked first: 8 requests go out at once, and the limit doubles to 16 after a
		// short delay.
		for i := range types.OperatorIndex(10) {
			w.act(hanging, i+1)
		}
		w.act(crashed, 30)
		if took := w.fetch(0, b, data); took != 2*250*time.Millisecond && took != 250*time.Millisecond {
			t.Errorf("took %v", took)
		}
	})
}

// A peer that lied or hung is tried last, until its penalty ends.
func TestRetrieveTriesFaultySourcesLast(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newCluster(t, 1, 1, 1, 1, 1, 1, 1)
		w.act(w.lying(0), 0)
		for i := range 3 {
			b, d, data := w.propose(0, 10_000+i)
			w.accept(b, d)
			w.forget(1, b)
			w.fetch(1, b, data) // now a second operator has the payload
			w.asked = nil
			w.fetch(3, b, data)
			if first := w.asked[0]; (first == 0) != (i == 0) {
				t.Errorf("payload %d: operator %d was asked first, of %v", i, first, w.asked)
			}
		}
		time.Sleep(time.Minute)
		w.mu.Lock()
		w.acts = map[types.OperatorIndex]behaviour{}
		w.asked = nil
		w.mu.Unlock()
		b, d, data := w.propose(0, 20_000)
		w.accept(b, d)
		w.fetch(3, b, data)
		if w.asked[0] != 0 {
			t.Errorf("after its penalty: %v", w.asked)
		}
	})
}

func TestRequestsToOneOperatorAreBounded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newCluster(t, 1, 1, 1, 1)
		var mu sync.Mutex
		now, most := 0, 0
		w.act(func(ctx context.Context, raw []byte) ([]byte, error) {
			mu.Lock()
			now++
			most = max(most, now)
			mu.Unlock()
			time.Sleep(10 * time.Millisecond)
			mu.Lock()
			now--
			mu.Unlock()
			return w.layers[0].Serve(ctx, raw)
		}, 0)
		var all sync.WaitGroup
		for i := range 40 {
			b, d, data := w.propose(0, 10_000+i)
			w.accept(b, d)
			all.Go(func() { w.fetch(2, b, data) })
		}
		all.Wait()
		if most != w.layers[2].cfg.PerPeer {
			t.Errorf("%d requests at once, want %d", most, w.layers[2].cfg.PerPeer)
		}
	})
}

// A bad-encoding proof is stored, survives a restart, is served to peers, and verifies.
func TestBadEncodingProofIsKeptAndServed(t *testing.T) {
	w := newCluster(t, 1, 1, 1, 1, 1, 1, 1)
	_, d, _ := w.propose(0, 10_000)
	bad := garbled(t, w, d)
	b := blockOf(0, bad)
	w.accept(b, bad)
	if got, err := w.layers[5].Retrieve(t.Context(), b); err != nil || got.Sound {
		t.Fatalf("%+v, %v", got, err)
	}
	w.restart(5)
	proof, err := w.layers[5].BadEncoding(testEpoch, b.Header.Payload)
	if err != nil || proof == nil {
		t.Fatalf("no proof: %v", err)
	}
	response, err := w.layers[5].Serve(t.Context(), encodeRequest(request{Kind: kindBadEncoding,
		key: key{testEpoch, b.Header.Payload}}))
	if err != nil || !bytes.Equal(response, found(proof)) {
		t.Errorf("served %d bytes, %v", len(response), err)
	}
	params, err := savoiardi.NewParams(w.weights)
	if err != nil {
		t.Fatal(err)
	}
	encoder, err := savoiardi.NewEncoder(params)
	if err != nil {
		t.Fatal(err)
	}
	if err := params.VerifyBadEncoding(encoder, payload.ClaimOf(&b.Header, b.Namespaces), proof); err != nil {
		t.Errorf("the proof does not hold: %v", err)
	}
}

// countingRelay is a relay that counts uploaded bytes.
type countingRelay struct {
	*memoryRelay
	up int
}

func (r *countingRelay) Put(ctx context.Context, e types.Epoch, c types.Hash, b []byte) error {
	r.up += len(b)
	return r.memoryRelay.Put(ctx, e, c, b)
}
