package devl1_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/internal/testutil/released"
)

// The devnet chain of each release must resume with the same genesis, rules and contracts.
func TestStartResumesChainOfEveryRelease(t *testing.T) {
	for _, r := range released.All {
		l1 := start(t, devl1.Config{BlockTime: -1, Accounts: 12, DataDir: r.Unpack(t, "l1")})
		before, err := l1.Client().BlockNumber(t.Context())
		if err != nil || before < 100 {
			t.Fatalf("%s: height %d, %v", r.Release, before, err)
		}
		if err := l1.Mine(2); err != nil {
			t.Fatal(err)
		}
		if after, err := l1.Client().BlockNumber(t.Context()); err != nil || after != before+2 {
			t.Errorf("%s: from height %d to %d, %v", r.Release, before, after, err)
		}
	}
}

func TestStartRejectsChainOfNewerRelease(t *testing.T) {
	dir := t.TempDir()
	origin := filepath.Join(dir, "l1.json")
	if err := os.WriteFile(origin, []byte(`{"version":6,"chain_id":31337,"forks":"other"}`), 0o600); err != nil {
		t.Fatal(err)
	}
	_, err := devl1.Start(t.Context(), devl1.Config{BlockTime: -1, DataDir: dir})
	if err == nil || !strings.Contains(err.Error(), "start that release again") {
		t.Errorf("started: %v", err)
	}
}
