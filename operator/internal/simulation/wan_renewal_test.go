package simulation

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/operator"
	"github.com/espresso-avs/espresso/operator/internal/inspect"
)

// A flood can keep a seller's index behind for the whole time in which a term of 30 seconds must be renewed.
func TestWideAreaSellerRenewsWhileItsIndexIsBehind(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	var stopped atomic.Bool
	runWANWith(t, "n=4,kB=0,"+wanSelling, func(w *wan, i int, deps *operator.Dependencies) {
		acceptVouchers(w, i, deps)
		inspect.HooksOf(deps).BeforeIndex = func(ctx context.Context, _ *types.Block) {
			for i == 0 && stopped.Load() && ctx.Err() == nil {
				time.Sleep(time.Second)
			}
		}
	}, func(t *testing.T, w *wan) {
		time.Sleep(10 * time.Second)
		tenant := w.openAPIs().newTenant(1, 20, 0)
		tenant.observer = w.nodes[1]
		time.Sleep(5 * time.Second)
		stopped.Store(true)
		time.Sleep(27 * time.Second)
		if err := tenant.buyer.Refresh(t.Context()); err != nil {
			t.Fatalf("the seller does not renew the rate: %v", err)
		}
		var r tenantResults
		if w.runTenant(tenant, 2*time.Second, &r); len(r.waits) != r.offered {
			t.Errorf("%d of %d transactions are final", len(r.waits), r.offered)
		}
	})
}
