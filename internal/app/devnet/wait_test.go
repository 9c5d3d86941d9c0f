package devnet

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/espresso-avs/espresso/core/types"
)

func TestWaitForBlocksRestartsItsTimeoutWhileASlowChainAdvances(t *testing.T) {
	for name, c := range map[string]struct {
		block, event, took time.Duration
	}{
		"a stalled chain":               {block: time.Hour, event: time.Hour, took: time.Minute},
		"a fast chain without an event": {block: time.Second, event: time.Hour, took: time.Minute},
		"a slow chain":                  {block: 20 * time.Second, event: 5 * time.Minute, took: 5 * time.Minute},
		"a slow chain without an event": {block: 20 * time.Second, event: time.Hour, took: 10 * time.Minute},
	} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			err := waitForBlocks(t.Context(), time.Minute, 30,
				func(context.Context) types.Height { return types.Height(time.Since(began) / c.block) },
				func() (bool, error) { return time.Since(began) >= c.event, nil })
			if took := time.Since(began); (err == nil) != (c.event == c.took) || took.Truncate(time.Second) != c.took {
				t.Errorf("%s: the wait ended after %v with %v", name, took, err)
			}
		})
	}
}
