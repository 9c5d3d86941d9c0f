package proposer

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// The sender has indexed the blocks up to height 9.
func TestCollectorRejectsASenderThatIsBehindItsIndex(t *testing.T) {
	for from, want := range map[types.Height]int{1: 1, 10: 1, 11: 0} {
		synctest.Test(t, func(t *testing.T) {
			sender, collector := testRouter(t, 16, time.Second), testRouter(t, 16, time.Second)
			collector.pool.completeFrom = func() types.Height { return from }
			sender.requester = collectorFunc(func(body []byte) ([]byte, error) {
				return collector.serveCollect(t.Context(), p2p.Caller{}, body)
			})
			addAll(t, sender.pool, numbered(0, 1, 100, false))
			ctx, cancel := context.WithTimeout(t.Context(), time.Second)
			defer cancel()
			_ = sender.run(ctx)
			if got, _ := collector.pool.Size(); got != want {
				t.Errorf("a collector whose index starts at %d holds %d transactions, want %d", from, got, want)
			}
		})
	}
}

func TestCollectorAcceptsASenderThatReportsNoHeight(t *testing.T) {
	r := testRouter(t, 16, time.Second)
	r.pool.completeFrom = func() types.Height { return 100 }
	response, err := r.serveCollect(t.Context(), p2p.Caller{}, encodeForward(types.Slot{}, numbered(0, 1, 9, false)))
	if err != nil || response[0] != 1 {
		t.Errorf("the request of version 0.4.0 gets the response %v: %v", response, err)
	}
}

func TestPoolOfALeafHoldsAReceivedTransactionAsShared(t *testing.T) {
	p := testPool()
	p.setRoute(routeHubs)
	p.Receive(1, func() {
		if !p.HoldsShared() {
			t.Error("the indexer may omit a payload between the check of the index and the arrival")
		}
		addAll(t, p, numbered(0, 1, 100, false))
	})
	if !p.HoldsShared() {
		t.Error("the indexer may omit the payload that orders the transaction")
	}
}
