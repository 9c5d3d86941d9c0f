package availability

import (
	"bytes"
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
)

// This checks claim 1 in docs/internals/tiramisu.md. If any f of the stake crashes or hangs, including the proposer,
// all other operators recover the payload from shares.
func TestRetrieveToleratesAnyThirdOffline(t *testing.T) {
	weights := []types.Weight{3, 3, 2, 2, 2, 1, 1} // the total is 14, so at most 4 may be offline
	for subset := 1; subset < 1<<len(weights); subset++ {
		var gone []types.OperatorIndex
		stake := types.Weight(0)
		for i, w := range weights {
			if subset>>i&1 == 1 {
				gone, stake = append(gone, types.OperatorIndex(i)), stake+w
			}
		}
		if 3*stake >= 14 {
			continue
		}
		synctest.Test(t, func(t *testing.T) {
			w := newCluster(t, weights...)
			b, d, data := w.propose(gone[0], 10_000)
			w.accept(b, d)
			for j, i := range gone {
				w.act([]behaviour{hanging, crashed}[(subset+j)%2], i)
			}
			for i, l := range w.layers {
				if subset>>i&1 == 1 {
					continue
				}
				got, err := l.Retrieve(t.Context(), b)
				if err != nil || !bytes.Equal(got.Payload, data) || !got.Sound {
					t.Fatalf("gone %v, operator %d: %v", gone, i, err)
				}
				w.forget(i, b) // force the next operator to use shares too
			}
		})
	}
}

// An operator that had no share of a payload has one after retrieving it, so the payload survives if more operators
// fail later.
func TestRetrievalRepairsTheOwnShare(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newCluster(t, 1, 1, 1, 1)
		b, d, data := w.propose(0, 10_000)
		for _, i := range []types.OperatorIndex{1, 2} {
			if err := w.layers[i].Accept(t.Context(), b, d.Share(i)); err != nil {
				t.Fatal(err)
			}
		}
		w.act(crashed, 0)
		if _, err := w.layers[3].Retrieve(t.Context(), b); err != nil {
			t.Fatal(err)
		}
		if stored := w.stores[3].shares[key{testEpoch, b.Header.Payload}]; !bytes.Equal(stored, d.Share(3)) {
			t.Fatal("the own share was not repaired")
		}
		w.act(crashed, 1)
		w.forget(3, b)
		got, err := w.layers[2].Retrieve(t.Context(), b)
		if err != nil || !bytes.Equal(got.Payload, data) {
			t.Fatalf("after one more is gone: %v", err)
		}
	})
}

// Dishonest peers can only cause delays, and are reported (claim 3 in docs/internals/tiramisu.md).
func TestRetrieveReportsLyingPeers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newCluster(t, 1, 1, 1, 1, 1, 1, 1)
		b, d, data := w.propose(0, 10_000)
		w.accept(b, d)
		w.act(w.lying(0), 0)
		w.act(func(context.Context, []byte) ([]byte, error) { return []byte{9}, nil }, 1)
		got, err := w.layers[3].Retrieve(t.Context(), b)
		if err != nil || !bytes.Equal(got.Payload, data) {
			t.Fatal(err)
		}
		reasons := w.reasons()
		for _, want := range []report{{0, WrongData}, {1, Malformed}} {
			if !reasons[want] {
				t.Errorf("not reported: %v in %v", want, reasons)
			}
		}
		for r := range reasons {
			if r.from > 1 {
				t.Errorf("honest operator %d was reported for %s", r.from, r.reason)
			}
		}
	})
}

// If a payload has invalid parity shards, every operator finds it empty, whichever shards it uses, and none builds a
// namespace proof (claim 3 in docs/internals/tiramisu.md).
func TestRetrieveTreatsBadEncodingAsEmpty(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newCluster(t, 1, 1, 1, 1, 1, 1, 1)
		_, d, data := w.propose(0, 10_000)
		bad := garbled(t, w, d)
		b := blockOf(0, bad)
		w.accept(b, bad) // every share verifies, which is all that a vote attests
		lie := found(encodePayload(&Data{Payload: data, Namespaces: d.Namespaces}))
		w.act(func(ctx context.Context, raw []byte) ([]byte, error) { // the proposer serves the original data
			if q, err := decodeRequest(raw); err == nil && q.Kind == kindPayload {
				return lie, nil
			}
			return w.layers[0].Serve(ctx, raw)
		}, 0)
		for i := 1; i < 7; i++ {
			got, err := w.layers[i].Retrieve(t.Context(), b)
			if err != nil || got.Sound || len(got.Payload) != 0 {
				t.Fatalf("operator %d: %+v, %v", i, got, err)
			}
			w.restart(i)
			again, err := w.layers[i].Retrieve(t.Context(), b) // from disk
			if err != nil || again.Sound || len(again.Payload) != 0 {
				t.Fatalf("operator %d, again: %+v, %v", i, again, err)
			}
			_, _, err = w.layers[i].Namespace(t.Context(), b, 1)
			wantReason(t, "namespace", err, BadEncoding)
		}
		if r := w.reasons(); !r[report{0, WrongData}] || len(r) != 1 {
			t.Errorf("reports %v", r)
		}
	})
}

// The block hash does not cover the namespace table. A forged table makes every share fail its proof, but must neither
// prevent retrieval nor get an honest peer reported.
func TestRetrieveSurvivesForgedTable(t *testing.T) {
	for _, size := range []int{10_000, 3_000_000} { // whole payloads first, then shares first
		synctest.Test(t, func(t *testing.T) {
			w := newCluster(t, 1, 1, 1, 1)
			b, d, data := w.propose(0, size)
			w.accept(b, d)
			forged := *b
			forged.Namespaces = []types.Namespace{{ID: 99, End: uint32(len(data)), Count: 1}}
			got, err := w.layers[3].Retrieve(t.Context(), &forged)
			if err != nil || !bytes.Equal(got.Payload, data) || got.Namespaces[0] != b.Namespaces[0] {
				t.Fatalf("%d bytes: %v", size, err)
			}
			if r := w.reasons(); len(r) != 0 {
				t.Errorf("%d bytes: reported %v", size, r)
			}
		})
	}
}

func TestRetrieveIsNotBlockedByForgedTable(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newCluster(t, 1, 1, 1, 1)
		b, d, data := w.propose(0, 3_000_000)
		w.accept(b, d)
		w.act(func(ctx context.Context, raw []byte) ([]byte, error) {
			if q, err := decodeRequest(raw); err != nil || q.Kind == kindPayload {
				return nil, errors.Join(ErrUnavailable, err)
			}
			return hanging(ctx, raw)
		}, 0, 1, 2)
		forged := *b
		forged.Namespaces = []types.Namespace{{ID: 99, End: uint32(len(data)), Count: 1}}
		ctx, stop := context.WithCancel(t.Context())
		var first sync.WaitGroup
		first.Go(func() { _, _ = w.layers[3].Retrieve(ctx, &forged) })
		synctest.Wait()
		w.act(nil, 0, 1, 2)
		began := time.Now()
		if got, err := w.layers[3].Retrieve(t.Context(), b); err != nil || !bytes.Equal(got.Payload, data) ||
			time.Since(began) > time.Second {
			t.Errorf("after %v: %v", time.Since(began), err)
		}
		stop()
		first.Wait()
	})
}

// An operator that is too slow to send a large payload can still provide its share, however long the retrieval has been
// running.
func TestRetrieveRequestsShareFromSlowPeer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newCluster(t, 1, 1, 1, 1)
		b, d, data := w.propose(2, 3_000_000)
		w.accept(b, d)
		delete(w.stores[3].shares, key{testEpoch, b.Header.Payload})
		l := w.layers[3]
		l.cfg.Hedge = minHedge
		w.act(hanging, 1)
		for _, i := range []types.OperatorIndex{0, 2} {
			w.act(func(ctx context.Context, raw []byte) ([]byte, error) {
				if q, err := decodeRequest(raw); err != nil || q.Kind == kindPayload {
					return hanging(ctx, raw)
				}
				return w.layers[i].Serve(ctx, raw)
			}, i)
		}
		if got, err := l.Retrieve(t.Context(), b); err != nil || !bytes.Equal(got.Payload, data) {
			t.Error(err)
		}
	})
}

// The share of an operator with most of the stake is larger than the payload, so it is only used if the operator has
// nothing else.
func TestRetrievePrefersThePayloadToALargerShare(t *testing.T) {
	for _, hasPayload := range []bool{true, false} {
		synctest.Test(t, func(t *testing.T) {
			w := newCluster(t, 7, 1, 1, 1)
			b, d, data := w.propose(0, 3_000_000)
			w.accept(b, d)
			if !hasPayload {
				w.forget(0, b)
			}
			w.act(crashed, 1, 2)
			var shares atomic.Int32
			w.act(func(ctx context.Context, raw []byte) ([]byte, error) {
				if q, err := decodeRequest(raw); err == nil && q.Kind == kindShare {
					shares.Add(1)
				}
				return w.layers[0].Serve(ctx, raw)
			}, 0)
			if got, err := w.layers[3].Retrieve(t.Context(), b); err != nil || !bytes.Equal(got.Payload, data) {
				t.Fatal(err)
			}
			if (shares.Load() == 0) != hasPayload {
				t.Errorf("%d requests for the share of an operator that has the payload: %t", shares.Load(), hasPayload)
			}
		})
	}
}

func TestRetrieveAsksARelayedProposerLast(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newCluster(t, 1, 1, 1, 1, 1)
		b, d, data := w.propose(0, 10_000)
		w.accept(b, d)
		w.layers[2].reputations.relayed = func(_ types.Epoch, i types.OperatorIndex) bool { return i == 0 }
		w.act(func(ctx context.Context, raw []byte) ([]byte, error) {
			t.Error("the relayed operator got a request")
			return w.layers[0].Serve(ctx, raw)
		}, 0)
		if got, err := w.layers[2].Retrieve(t.Context(), b); err != nil || !bytes.Equal(got.Payload, data) {
			t.Fatal(err)
		}
	})
}

func TestRetrieveTriesNextSourceAfterHedge(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newCluster(t, 1, 1, 1, 1)
		b, d, data := w.propose(0, 10_000)
		w.accept(b, d)
		w.act(hanging, 0)
		began := time.Now()
		got, err := w.layers[2].Retrieve(t.Context(), b)
		if err != nil || !bytes.Equal(got.Payload, data) {
			t.Fatal(err)
		}
		if took := time.Since(began); took != 250*time.Millisecond {
			t.Errorf("took %v, want one hedge", took)
		}
	})
}

func TestRetrieveReturnsUnavailableIfNoPeerHasData(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newCluster(t, 1, 1, 1, 1)
		b, d, _ := w.propose(0, 10_000)
		w.act(crashed, 0)
		if _, err := w.layers[1].Retrieve(t.Context(), b); !errors.Is(err, ErrUnavailable) {
			t.Fatalf("%v", err)
		}
		w.accept(b, d)
		if _, err := w.layers[1].Retrieve(t.Context(), b); err != nil {
			t.Fatalf("asked again: %v", err)
		}
	})
}

// If all shares are pruned, the whole payload is eventually requested from every operator, because any may be an
// archive node.
func TestRetrieveFindsAnyArchiveNode(t *testing.T) {
	for archive := 1; archive < 9; archive++ {
		synctest.Test(t, func(t *testing.T) {
			w := newCluster(t, equal(10)...)
			b, _, data := w.propose(0, 10_000)
			k := key{testEpoch, b.Header.Payload}
			w.stores[archive].payloads[k] = w.stores[0].payloads[k]
			delete(w.stores[0].shares, k)
			w.forget(0, b)
			observer := w.layers[9]
			if got, err := observer.Retrieve(t.Context(), b); err != nil || !bytes.Equal(got.Payload, data) {
				t.Errorf("operator %d has it: %v", archive, err)
			}
		})
	}
}

// Concurrent callers wait for the first one, and take over if it is canceled.
func TestRetrieveDeduplicatesConcurrentCalls(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newCluster(t, 1, 1, 1, 1)
		b, d, data := w.propose(0, 10_000)
		w.accept(b, d)
		held := make(chan struct{})
		w.act(func(ctx context.Context, raw []byte) ([]byte, error) {
			select {
			case <-held:
				return w.layers[0].Serve(ctx, raw)
			case <-ctx.Done():
				return nil, ctx.Err()
			}
		}, 0, 1, 2)
		first, giveUp := context.WithCancel(t.Context())
		var all sync.WaitGroup
		all.Go(func() {
			if _, err := w.layers[3].Retrieve(first, b); !errors.Is(err, context.Canceled) {
				t.Errorf("the first: %v", err)
			}
		})
		synctest.Wait()
		for range 5 {
			all.Go(func() {
				if got, err := w.layers[3].Retrieve(t.Context(), b); err != nil || !bytes.Equal(got.Payload, data) {
					t.Errorf("a later one: %v", err)
				}
			})
		}
		synctest.Wait()
		if len(w.asked) != 1 {
			t.Errorf("asked %v while the first was waiting", w.asked)
		}
		giveUp()
		synctest.Wait()
		close(held)
		all.Wait()
		if len(w.asked) != 2 {
			t.Errorf("asked %v, want the proposer by the first and by one other", w.asked)
		}
	})
}

func TestObtainFetchesLostShare(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newCluster(t, 1, 1, 1, 1)
		b, d, _ := w.propose(0, 10_000)
		if err := w.layers[1].Obtain(t.Context(), b); err != nil {
			t.Fatalf("from the proposer: %v", err)
		}
		if len(w.stores[1].payloads) != 0 || len(w.asked) != 1 {
			t.Errorf("one share from the proposer was enough, asked %v", w.asked)
		}
		if err := w.layers[2].Accept(t.Context(), b, d.Share(2)); err != nil {
			t.Fatal(err)
		}
		w.act(crashed, 0)
		if err := w.layers[3].Obtain(t.Context(), b); err != nil {
			t.Fatalf("from the others: %v", err)
		}
		for _, i := range []types.OperatorIndex{1, 3} {
			if !bytes.Equal(w.stores[i].shares[key{testEpoch, b.Header.Payload}], d.Share(i)) {
				t.Errorf("operator %d has another share", i)
			}
		}
	})
}

func TestNamespaceIsProvenFromDisk(t *testing.T) {
	w := newCluster(t, 1, 2, 3, 4)
	b, d, data := w.propose(0, 30_000)
	w.accept(b, d)
	params, err := savoiardi.NewParams(w.weights)
	if err != nil {
		t.Fatal(err)
	}
	for id := range types.NamespaceID(6) {
		proof, table, err := w.layers[2].Namespace(t.Context(), b, id)
		if err != nil {
			t.Fatal(err)
		}
		got, err := payload.Verify(&b.Header, table, params.Code, id, proof)
		start, end, _ := payload.Find(b.Namespaces, id)
		if err != nil || !bytes.Equal(got, data[start:end]) {
			t.Errorf("namespace %d: %v", id, err)
		}
	}
}
