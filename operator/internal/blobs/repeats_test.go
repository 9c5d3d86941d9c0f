package blobs

import (
	"context"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

func TestRequestThatIsRepeatedDuringItsWriteIsStoredOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t)
		b := f.newBlob(1, 1)
		f.Store.mu.Lock() // The disk is slow.
		var all sync.WaitGroup
		for range 2 {
			all.Go(func() { _ = f.send(1, b) })
			synctest.Wait()
		}
		f.Store.mu.Unlock()
		if all.Wait(); f.Store.total.Load() != minCost {
			t.Errorf("written and charged %d times", f.Store.total.Load()/minCost)
		}
	})
}

type countingCrypto struct {
	verify.BLS
	n atomic.Int32
}

func (c *countingCrypto) Verify(claims ...verify.Claim) error {
	c.n.Add(1)
	return c.BLS.Verify(claims...)
}

func TestRepeatedGroupRequestCostsNoPairing(t *testing.T) {
	runCluster(t, func(c *cluster) {
		var again atomic.Pointer[func()]
		checks := &countingCrypto{}
		for i, hub := range c.nodes[:clusterHubs] {
			hub.Crypto, hub.sums.Crypto = checks, checks
			c.replaced[i][groupProtocol(false).Name] = func(ctx context.Context, from types.Address,
				body []byte) ([]byte, error) {
				f := func() { _, _ = hub.Pass(c.t.Context(), from, body, false) }
				again.Store(&f)
				return hub.Pass(ctx, from, body, false)
			}
		}
		_, err := c.disperse(c.newBlob(1, 1))
		c.want(err, nil)
		checks.n.Store(0)
		if (*again.Load())(); checks.n.Load() > 0 {
			c.t.Errorf("%d pairings", checks.n.Load())
		}
	})
}
