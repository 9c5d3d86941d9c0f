package devl1test_test

import (
	"context"
	"errors"
	"math/big"
	"strings"
	"testing"
	"time"

	"github.com/ethereum/go-ethereum/rpc"

	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/avs/devl1/devl1test"
)

// Waiting for finality must time out on a chain without timed blocks, and succeed on a chain with them.
func TestWithinEndsWaitForFinality(t *testing.T) {
	for _, c := range []struct {
		blockTime, limit time.Duration
		ends             bool
	}{{-1, 50 * time.Millisecond, false}, {time.Millisecond, devl1test.Limit, true}} {
		l1 := devl1test.Start(t, devl1.Config{BlockTime: c.blockTime, Fast: true, Seed: "finality", Accounts: 1})
		err := devl1test.Within(t.Context(), c.limit, func(ctx context.Context) error {
			for ctx.Err() == nil {
				final, err := l1.Client().HeaderByNumber(ctx, big.NewInt(int64(rpc.FinalizedBlockNumber)))
				if err == nil && final.Number.Sign() > 0 {
					return nil
				}
			}
			return ctx.Err()
		})
		if c.ends && err != nil {
			t.Error(err)
		}
		if !c.ends && (!errors.Is(err, context.DeadlineExceeded) || !strings.Contains(err.Error(), "never mined")) {
			t.Errorf("a wait for nothing ended with %v", err)
		}
	}
}
