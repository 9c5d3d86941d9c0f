package sim_test

import (
	"os"
	"runtime/debug"
	"testing"

	"github.com/espresso-avs/espresso/internal/testsize"
)

// seeds is how many schedules a test plays that needs no long run: one is about 10 ms.
var seeds = testsize.Choose[uint64](20, 2)

// TestMain lets the heap grow: the worlds are small and short-lived.
func TestMain(m *testing.M) {
	debug.SetGCPercent(800)
	os.Exit(m.Run())
}
