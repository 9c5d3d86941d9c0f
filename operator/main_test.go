package operator

import (
	"os"
	"testing"

	"github.com/espresso-avs/espresso/internal/testsize"
)

// TestMain lets networks run beside each other: they mostly wait for their timeouts. Under the race detector
// they compute instead, and four of them starve each other's views.
func TestMain(m *testing.M) {
	testsize.AtOnce(testsize.Pick(4, 2))
	os.Exit(m.Run())
}
