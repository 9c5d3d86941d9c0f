package soundness

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/espresso-avs/espresso/core/types"
)

func TestCollectorFetchesAnAwaitedCertificateEarly(t *testing.T) {
	for name, fault := range map[string]behaviour{
		"honest":  nil,
		"crashed": crashed,
		"hangs":   func(ctx context.Context, _ []byte) ([]byte, error) { <-ctx.Done(); return nil, ctx.Err() },
		"empty":   func(context.Context, []byte) ([]byte, error) { return encodeResponse(make([]response, 1)), nil },
	} {
		synctest.Test(t, func(t *testing.T) {
			w := newCluster(t, ones(7)...)
			defer w.close()
			a := types.Availability{Epoch: testEpoch, Payload: types.Hash{1}}
			reader := 0
			for w.nodes[0].collects(w.com, a, types.OperatorIndex(reader)) {
				reader++
			}
			w.acts[collector(w.com, a, 0)] = fault
			w.run(upTo(7)...)
			w.own(a, upTo(7)...)
			if advanceTime(200 * time.Millisecond); w.asked > 0 {
				t.Errorf("%s: %d requests were sent without a reader", name, w.asked)
			}
			for range 100 {
				if _, err := w.nodes[reader].Certificate(a.Epoch, a.Payload); err != nil {
					t.Fatal(err)
				}
				advanceTime(time.Millisecond)
			}
			if w.wantCertificate(reader, a); w.asked > 2 {
				t.Errorf("%s: the reader caused %d requests", name, w.asked)
			}
		})
	}
}
