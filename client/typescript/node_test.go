package typescript_test

import (
	"os"
	"os/exec"
	"testing"
)

// This runs the TypeScript client's own tests if its packages are installed (npm ci --prefix client/typescript).
func TestTheTypeScriptClient(t *testing.T) {
	npm, err := exec.LookPath("npm")
	if err != nil {
		t.Skip("there is no npm")
	}
	if _, err := os.Stat("node_modules/typescript"); err != nil {
		t.Skip("npm ci --prefix client/typescript was not run")
	}
	if out, err := exec.CommandContext(t.Context(), npm, "test").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
}
