package typescript_test

import (
	"os"
	"os/exec"
	"testing"

	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// This runs the TypeScript client's own tests if its packages are installed (npm ci --prefix client/typescript).
func TestTheTypeScriptClient(t *testing.T) {
	npm := testsize.Tool(t, "npm")
	if _, err := os.Stat("node_modules/typescript"); err != nil {
		testsize.Missing(t, "npm ci --prefix client/typescript was not run")
	}
	if out, err := exec.CommandContext(t.Context(), npm, "test").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
}
