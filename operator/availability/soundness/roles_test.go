package soundness

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/espresso-avs/espresso/core/types"
)

func nthPayload(i int) types.Availability {
	return types.Availability{Epoch: testEpoch, Payload: types.Hash{7: byte(i)}}
}

func TestCollectorSelectionIsUnchangedForProtocolOne(t *testing.T) {
	w := newClusterOf(t, types.ProtocolBase, ones(7))
	for k, want := range []types.OperatorIndex{5, 6, 0} {
		if got := collector(w.com, nthPayload(12), k); got != want {
			t.Errorf("collector %d is %d, want %d", k, got, want)
		}
	}
}

func TestCollectorSelectionVariesByPayload(t *testing.T) {
	for _, n := range []int{1, 2, 3, 7, steadyUpTo + 1} {
		w := newCluster(t, ones(n)...)
		var all types.Bitmap
		for i := range n {
			var some types.Bitmap
			for k := range min(3, n) {
				at := collector(w.com, nthPayload(i), k)
				some, all = some.With(at), all.With(at)
			}
			if some.Count() != min(3, n) {
				t.Errorf("%d operators, payload %d: %v", n, i, some)
			}
		}
		if all.Count() != n {
			t.Errorf("of %d operators only %v ever collect", n, all)
		}
	}
}

func TestPullBatchesCertificatesWithSameSigners(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newCluster(t, ones(7)...)
		defer w.close()
		w.run(upTo(7)...)
		for i := range 20 {
			w.own(nthPayload(i), upTo(7)...)
		}
		advanceTime(time.Minute)
		signers := map[string]int{}
		for _, s := range w.stores {
			for _, cert := range s.certs {
				signers[string(cert.Signers)]++
			}
		}
		if w.asked != 6 || signers[string(types.NewBitmap(0, 1, 2))] != 7*20 {
			t.Errorf("%d requests, certificates by signers: %v", w.asked, signers)
		}
	})
}

func TestPullSkipsFailedFirstCollector(t *testing.T) {
	for name, act := range map[string]behaviour{
		"dead": crashed,
		"hanging": func(ctx context.Context, _ []byte) ([]byte, error) {
			<-ctx.Done()
			return nil, ctx.Err()
		},
		"lying": func(context.Context, []byte) ([]byte, error) {
			return encodeResponse([]response{{cert: &types.AvailabilityCert{Signers: types.NewBitmap(0, 1, 2)}}}), nil
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := newCluster(t, ones(7)...)
				defer w.close()
				w.acts[collector(w.com, statement, 0)] = act
				others := upTo(7)[1:]
				w.run(others...)
				w.own(nthPayload(0), others...)
				advanceTime(2 * requestTimeout)
				w.own(nthPayload(1), others...)
				advanceTime(800 * time.Millisecond) // enough time for one certificate fetch
				for _, i := range others {
					w.wantCertificate(i, nthPayload(0))
					w.wantCertificate(i, nthPayload(1))
				}
			})
		})
	}
}
