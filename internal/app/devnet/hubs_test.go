package devnet

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/avs/enroll"
)

func TestResumeWithoutHubsFlagFailsBeforeL1Starts(t *testing.T) {
	dir := t.TempDir()
	raw, err := json.Marshal([]string{"127.0.0.1:9470", enroll.NoSocket})
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(dir, socketsFile), raw, 0o600); err != nil {
		t.Fatal(err)
	}
	d, err := setUp(t.Context(), Config{Operators: 2}, dir, Host{}, nil)
	if err == nil || !strings.Contains(err.Error(), "pass that flag again") || d.l1 != nil {
		t.Errorf("got %v, want the advice to pass --hubs before L1 starts", err)
	}
}
