package registry_test

import (
	"os"
	"testing"

	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// TestMain runs more tests in parallel, because the tests with faulty providers mostly wait.
func TestMain(m *testing.M) {
	testsize.AtOnce(8)
	os.Exit(m.Run())
}
