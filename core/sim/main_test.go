package sim_test

import (
	"os"
	"runtime/debug"
	"testing"

	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// seeds is the number of runs in a short test. Each run takes about 10 ms.
var seeds = testsize.Choose[uint64](20, 2)

// TestMain makes garbage collection less frequent, because simulations are small and short-lived.
func TestMain(m *testing.M) {
	debug.SetGCPercent(800)
	os.Exit(m.Run())
}
