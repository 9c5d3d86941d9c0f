package operator

import (
	"os"
	"testing"

	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// TestMain runs several test networks in parallel, because they mostly wait for timeouts. It runs fewer under the race
// detector, where they are CPU-bound and would starve each other.
func TestMain(m *testing.M) {
	testsize.AtOnce(testsize.Pick(4, 2))
	os.Exit(m.Run())
}
