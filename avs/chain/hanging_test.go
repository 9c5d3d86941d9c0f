package chain_test

import (
	"net/http"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	geth "github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/chain"
)

// oneHanging passes requests to a transport, except those for the host hangs.example, which get no response.
type oneHanging struct{ http.RoundTripper }

func (h oneHanging) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.URL.Host == "hangs.example" {
		<-r.Context().Done()
		return nil, r.Context().Err()
	}
	return h.RoundTripper.RoundTrip(r)
}

func TestChainDoesNotWaitForHangingEndpoint(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := &mainnet{began: time.Now(), asked: map[string]int{}}
		c, now, _ := newReader(t, chain.Config{ChainID: 1, Transport: oneHanging{m},
			URLs: []string{"http://hangs.example", "http://a.example", "http://b.example"}})
		final, err := c.Finalized(t.Context())
		if err != nil || final.Number != uint64(m.final()) {
			t.Fatalf("finalized %v, %v, want block %d", final, err, m.final())
		}
		dropped(t, c, 0, "request timed out")
		// Once its backoff has ended, the hanging endpoint is queried again. A read must still return as soon as the
		// others form a quorum.
		now.advance(time.Hour)
		began := time.Now()
		_, err = c.At(final).CallContract(t.Context(), geth.CallMsg{To: &common.Address{1}}, nil)
		if err != nil || time.Since(began) > 0 {
			t.Errorf("a read took %v: %v", time.Since(began), err)
		}
		time.Sleep(time.Minute) // This ends the request that still hangs.
	})
}

// lineDown passes requests to a transport, except while the line is down.
type lineDown struct {
	http.RoundTripper
	down *atomic.Bool
}

func (l lineDown) RoundTrip(r *http.Request) (*http.Response, error) {
	if l.down.Load() {
		<-r.Context().Done()
		return nil, r.Context().Err()
	}
	return l.RoundTripper.RoundTrip(r)
}

// An operator that does not know the finalized block cannot vote for a block that refers to it.
func TestChainReadsAgainSoonAfterAnOutageOfAllEndpoints(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		line := lineDown{&mainnet{began: time.Now(), asked: map[string]int{}}, new(atomic.Bool)}
		c, now, _ := newReader(t, chain.Config{ChainID: 1, Transport: line, URLs: []string{"http://a.example"}})
		line.down.Store(true)
		for range 5 {
			now.advance(time.Minute)
			if _, err := c.Finalized(t.Context()); err == nil {
				t.Fatal("read a block while the line was down")
			}
		}
		line.down.Store(false)
		now.advance(chain.DefaultInterval)
		if _, err := c.Finalized(t.Context()); err != nil {
			t.Fatalf("the first poll after the outage failed: %v", err)
		}
	})
}
