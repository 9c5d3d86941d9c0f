package api_test

import (
	"fmt"
	"net/http"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/api/apitest"
)

// certifyAfter makes the node find every certificate only after a delay.
func (f *fixture) certifyAfter(d time.Duration) {
	at := time.Now().Add(d)
	f.node.Do(func(*apitest.Chain) { f.node.Sound = func(types.Hash) bool { return !time.Now().Before(at) } })
}

// timedGet returns how long a request took, to a tenth of a second.
func (f *fixture) timedGet(path string, out any) time.Duration {
	began := time.Now()
	f.get(path, out)
	return time.Since(began).Round(100 * time.Millisecond)
}

func TestProofOnlyWaitsIfItNeedsACertificate(t *testing.T) {
	for path, want := range map[string]time.Duration{
		"1/namespace/42?wait=true":  time.Second,
		"1/namespace/42":            0,
		"1/namespace/42?wait=false": 0,
		"1/namespace/43?wait=true":  0,
		"2/namespace/42?wait=true":  0,
	} {
		inVirtualTime(t, limits(), func(t *testing.T, w *fixture) {
			w.certifyAfter(time.Second)
			var data schema.NamespaceData
			got := w.timedGet("/v0/availability/block/"+path, &data)
			if got != want || (data.Proof.Soundness != nil) != (want > 0) {
				t.Errorf("%s took %v, want %v; its certificate is %v", path, got, want, data.Proof.Soundness)
			}
		})
	}
}

func TestLeavesWaitForTheirCertificates(t *testing.T) {
	inVirtualTime(t, limits(), func(t *testing.T, w *fixture) {
		w.certifyAfter(time.Second)
		var leaves []schema.Leaf
		if got := w.timedGet("/v0/availability/leaf/0/4?wait=true", &leaves); got != time.Second ||
			leaves[1].Soundness == nil || leaves[3].Soundness == nil {
			t.Errorf("took %v, and returned %+v", got, leaves)
		}
	})
}

func TestProofOfAnOldBlockDoesNotWait(t *testing.T) {
	inVirtualTime(t, limits(), func(t *testing.T, w *fixture) {
		time.Sleep(time.Until(w.time.now().Add(2 * time.Minute)))
		w.certifyAfter(time.Hour)
		if got := w.timedGet("/v0/availability/block/1/namespace/42?wait=true", new(schema.NamespaceData)); got != 0 {
			t.Errorf("took %v", got)
		}
	})
}

// The blocks of the outage never get a certificate.
func TestOutageOfCertificatesDelaysReadersOnce(t *testing.T) {
	inVirtualTime(t, limits(), func(t *testing.T, w *fixture) {
		next := func(certifiedAfter time.Duration) time.Duration {
			var b *types.Block
			at := time.Now().Add(certifiedAfter)
			w.node.Do(func(c *apitest.Chain) {
				b = c.Append(tx(42, time.Now().String()))
				c.Append()
				earlier := w.node.Sound
				w.node.Sound = func(p types.Hash) bool {
					if p == b.Header.Payload {
						return !time.Now().Before(at)
					}
					return earlier == nil || earlier(p)
				}
			})
			defer time.Sleep(1500 * time.Millisecond)
			return w.timedGet(fmt.Sprintf("/v0/availability/block/%d/namespace/42?wait=true", b.Height),
				new(schema.NamespaceData))
		}
		for i, want := range []time.Duration{2 * time.Second, 0, 0, 0} {
			if got := next(time.Hour); got != want {
				t.Errorf("block %d of the outage took %v, want %v", i, got, want)
			}
		}
		next(time.Second)
		next(time.Second)
		if got := next(time.Second); got != time.Second {
			t.Errorf("after the outage, a block took %v", got)
		}
	})
}

func TestWaitingReadersHoldNoSlotAndShareOnePoll(t *testing.T) {
	l := limits()
	l.Heavy = 2
	inVirtualTime(t, l, func(t *testing.T, w *fixture) {
		var polls atomic.Int64
		w.certifyAfter(time.Second)
		w.node.Do(func(*apitest.Chain) {
			w.node.Fail = func(method string) error {
				if method == "Soundness" {
					polls.Add(1)
				}
				return nil
			}
		})
		var readers sync.WaitGroup
		for range 20 {
			readers.Go(func() { w.call(http.MethodGet, "/v0/availability/block/1/namespace/42?wait=true", "", "") })
		}
		synctest.Wait()
		if got := w.timedGet("/v0/availability/block/1", new(schema.Block)); got != 0 {
			t.Errorf("another request took %v", got)
		}
		if readers.Wait(); polls.Load() > 300 {
			t.Errorf("the certificate was read %d times", polls.Load())
		}
	})
}

func TestProofCanOmitTheListOfTransactions(t *testing.T) {
	inVirtualTime(t, limits(), func(t *testing.T, w *fixture) {
		const path = "/v0/availability/block/3/namespace/42"
		var all, short schema.NamespaceData
		w.get(path, &all)
		w.get(path+"?transactions=false", &short)
		if len(all.Transactions) != 1 || len(short.Transactions)+len(short.Hashes) > 0 ||
			string(short.Proof.Proof) != string(all.Proof.Proof) {
			t.Errorf("got %d and %d transactions", len(all.Transactions), len(short.Transactions))
		}
		for _, query := range []string{"?transactions=no", "?wait=1"} {
			w.refused(http.MethodGet, path+query, "", "", http.StatusBadRequest, schema.ReasonBadRequest)
		}
	})
}
