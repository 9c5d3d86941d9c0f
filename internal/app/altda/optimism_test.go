package altda_test

import (
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/operator/api/apitest"
)

func TestOptimismClientStoresAndRetrievesInputs(t *testing.T) {
	program := os.Getenv("ESPRESSO_OP_CLIENT")
	if program == "" {
		testsize.Missing(t, "build testdata/opclient and set ESPRESSO_OP_CLIENT to the binary to run this test")
	}
	f := newFixture(t)
	url := f.start(config(f.operator(f.node)))
	call := func(action, stdin string, wantExit int) string {
		t.Helper()
		cmd := exec.CommandContext(t.Context(), program, url, action)
		cmd.Stdin = strings.NewReader(stdin)
		out, err := cmd.CombinedOutput()
		if cmd.ProcessState.ExitCode() != wantExit {
			t.Fatalf("%s: %v, want exit code %d: %.200s", action, err, wantExit, out)
		}
		return string(out)
	}
	for _, size := range []int{1, 130_672} { // 130,672 bytes is Optimism's MaxInputSize
		input := string(apitest.Bytes("frame", size))
		txData := call("put", input, 0)
		if got := call("get", txData, 0); got != input {
			t.Errorf("stored %d bytes and retrieved %d different ones", size, len(got))
		}
		call("get", txData[:len(txData)-64]+strings.Repeat("00", 32), 4)
		call("get", txData[:24]+"00000000ffffffff"+txData[40:], 1) // a future block is not reported as missing
	}
	if out := call("put-keccak", "frame", 1); !strings.Contains(out, "400") {
		t.Errorf("a keccak commitment failed with %q, want status 400", out)
	}
}
