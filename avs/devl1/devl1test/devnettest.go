// Package devl1test starts private Ethereum chains for tests, and limits how long a test waits for them.
//
// A test that inspects individual blocks should set a negative BlockTime and call L1.Mine. If the code under test waits
// for several blocks, for example for finality, the chain needs a positive BlockTime.
package devl1test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"runtime/debug"
	"sync"
	"testing"
	"time"

	"github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// tuneCollector makes garbage collections rarer, because go-ethereum allocates much and retains little.
var tuneCollector = sync.OnceFunc(func() {
	if os.Getenv("GOGC") == "" && !testsize.Raced {
		debug.SetGCPercent(400)
	}
})

// Start runs a chain until the test ends. The first call sets the garbage collector's target to 400% for the whole
// test binary, unless GOGC is set or the race detector is enabled.
func Start(t testing.TB, cfg devl1.Config) *devl1.L1 {
	t.Helper()
	tuneCollector()
	l1, err := devl1.Start(t.Context(), cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := l1.Close(); err != nil {
			t.Error(err)
		}
	})
	return l1
}

// Mined waits until a transaction is mined, and returns its receipt. The chain must either mine pending transactions
// immediately (fast mode), or already have the transaction in a block.
func Mined(t testing.TB, l1 *devl1.L1, tx *types.Transaction) *types.Receipt {
	t.Helper()
	if err := l1.Mine(0); err != nil { // This returns once the pool is empty.
		t.Fatal(err)
	}
	receipt, err := l1.Client().TransactionReceipt(t.Context(), tx.Hash())
	if err != nil {
		t.Fatalf("no block took transaction %s: %v", tx.Hash(), err)
	}
	return receipt
}

// Limit is a timeout that is long enough for a busy machine, but far below the ten minutes after which `go test` aborts
// a package.
const Limit = 2 * time.Minute

// Within runs work and cancels it after limit, with an error that explains the timeout. This lets later tests still
// run.
func Within(ctx context.Context, limit time.Duration, work func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	err := work(ctx)
	if errors.Is(ctx.Err(), context.DeadlineExceeded) {
		return fmt.Errorf(
			"timed out after %s, possibly while waiting for an L1 block that is never mined: %w",
			limit, errors.Join(err, ctx.Err()))
	}
	return err
}
