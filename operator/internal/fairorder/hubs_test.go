package fairorder

import (
	"errors"
	"slices"
	"testing"
	"testing/synctest"

	"github.com/espresso-avs/espresso/core/mempool"
)

func TestServiceStopsWithHubsAndResumesWithoutThem(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newChain(t, 1)
		c.congested.Store(true)
		if c.isReleased("before", 3) || !c.service.Holds() {
			t.Fatal("the transaction is not pending")
		}
		c.hubs.Store(true)
		if err := c.service.Submit(testNamespace, []byte("during"), mempool.Lane{}); !errors.Is(err, ErrHubs) {
			t.Errorf("got %v, want %v", err, ErrHubs)
		}
		c.decide(3)
		if synctest.Wait(); c.service.Holds() || c.service.Height() != c.tip {
			t.Errorf("the service has pending work, or has stopped at height %d of %d", c.service.Height(), c.tip)
		}
		c.hubs.Store(false)
		if c.congested.Store(false); !c.isReleased("after", 30) {
			t.Error("fair ordering has not resumed")
		}
	})
}

func TestServiceKeepsANewTransactionWhileItCatchesUpWithOldHubs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newChain(t, 1)
		c.behind.Store(true)
		if err := c.service.Submit(testNamespace, []byte("new"), mempool.Lane{}); err != nil {
			t.Fatal(err)
		}
		c.hubs.Store(true)
		c.decide(3)
		synctest.Wait()
		c.hubs.Store(false)
		c.behind.Store(false)
		if c.decide(30); !slices.Contains(c.released, "new") {
			t.Error("the transaction was not delivered")
		}
	})
}
