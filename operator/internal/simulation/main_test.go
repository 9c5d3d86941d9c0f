package simulation

import (
	"os"
	"testing"

	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// TestMain runs several test networks in parallel. It runs fewer under the race detector, where they would starve
// each other.
func TestMain(m *testing.M) {
	testsize.AtOnce(testsize.Pick(4, 2))
	os.Exit(m.Run())
}
