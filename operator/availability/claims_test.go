package availability

import (
	"bytes"
	"context"
	"testing"
	"testing/synctest"

	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
)

// This checks the bandwidth bounds in docs/internals/tiramisu.md (claim 2). A leader sends at most 3.9 payloads plus
// proofs with its proposal, for any number of operators. Before it votes, an operator with weight w of the total W
// downloads at most (3 w/W + 3/M) of the payload plus its proof, with M as defined there.
func TestClaim2SharesAreBounded(t *testing.T) {
	const size = 600_000
	for n, granularity := range map[int]float64{4: 32, 16: 128, 40: 217, 100: 800} {
		weights := make([]types.Weight, n)
		total := types.Weight(0)
		for i := range weights {
			weights[i] = types.Weight(100 + 37*i%91)
			total += weights[i]
		}
		w := newCluster(t, weights...)
		b, d, _ := w.propose(0, size)
		params, err := savoiardi.NewParams(weights)
		if err != nil {
			t.Fatal(err)
		}
		payload, sent := float64(b.Header.PayloadSize), 0.0
		padding := 64 * float64(params.N) // shards are padded to whole columns
		for i := range weights {
			_, count := params.Range(types.OperatorIndex(i))
			got := float64(len(d.Share(types.OperatorIndex(i))))
			sent += got
			bound := (3*float64(weights[i])/float64(total)+3/granularity)*payload + 64*float64(count) + 5 + 32*2*16
			if got > bound {
				t.Errorf("n = %d: operator %d downloads %.0f bytes, bound %.0f", n, i, got, bound)
			}
		}
		if bound := 3.9*payload + padding + float64(n)*(5+32*2*16); sent > bound {
			t.Errorf("n = %d: the leader sends %.2f payloads", n, sent/payload)
		}
	}
}

// Operators serve each other shares of a large payload, so neither the proposer nor any other operator uploads much
// more than one payload.
func TestRetrieveSpreadsLoadForLargePayloads(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		weights := make([]types.Weight, 16)
		for i := range weights {
			weights[i] = 10
		}
		w := newCluster(t, weights...)
		b, d, data := w.propose(5, 700_000)
		w.accept(b, d)
		served := make([]int, len(weights))
		for i := range w.layers {
			w.act(func(ctx context.Context, raw []byte) ([]byte, error) {
				response, err := w.layers[i].Serve(ctx, raw)
				w.mu.Lock()
				defer w.mu.Unlock()
				served[i] += len(response)
				return response, err
			}, types.OperatorIndex(i))
		}
		for i, l := range w.layers {
			if got, err := l.Retrieve(t.Context(), b); err != nil || !bytes.Equal(got.Payload, data) {
				t.Fatalf("operator %d: %v", i, err)
			}
		}
		for i, bytes := range served {
			if bytes > len(data)*5/4 {
				t.Errorf("operator %d served %.2f payloads", i, float64(bytes)/float64(len(data)))
			}
		}
	})
}

// A third of the stake, including the proposer, is offline, hangs or lies.
func TestRetrieveLargePayloadDespiteFaultyPeers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		weights := make([]types.Weight, 16)
		for i := range weights {
			weights[i] = 10
		}
		w := newCluster(t, weights...)
		b, d, data := w.propose(5, 700_000)
		w.accept(b, d)
		w.act(hanging, 1, 2)
		w.act(crashed, 3, 5)
		w.act(w.lying(4), 4)
		for i := range w.layers {
			if i >= 1 && i <= 5 {
				continue
			}
			got, err := w.layers[i].Retrieve(t.Context(), b)
			if err != nil || !bytes.Equal(got.Payload, data) {
				t.Fatalf("operator %d: %v", i, err)
			}
		}
		for r := range w.reasons() {
			if r.from != 4 {
				t.Errorf("operator %d was reported for %s", r.from, r.reason)
			}
		}
	})
}
