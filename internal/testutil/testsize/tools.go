package testsize

import (
	"fmt"
	"os"
	"os/exec"
	"testing"
)

const toolsVariable = "REQUIRE_TOOLS"

// Missing ends a test that lacks an outside program or package. It fails the test if REQUIRE_TOOLS=1 is set, as in CI,
// and skips it otherwise.
func Missing(t testing.TB, format string, args ...any) {
	t.Helper()
	text := fmt.Sprintf(format, args...)
	if os.Getenv(toolsVariable) == "1" {
		t.Fatalf("%s (%s=1 forbids skipping this test)", text, toolsVariable)
	}
	t.Skip(text)
}

// Tool returns the path of a program. It calls Missing if the program is not installed.
func Tool(t testing.TB, name string) string {
	t.Helper()
	path, err := exec.LookPath(name)
	if err != nil {
		Missing(t, "%s is not on the PATH; see .ci/install-tools", name)
	}
	return path
}
