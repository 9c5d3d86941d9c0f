package devl1_test

import (
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/avs/devl1"
)

// runsAmsterdam starts a chain, extends it, and reports whether the new head follows the Amsterdam rules.
func runsAmsterdam(t *testing.T, cfg devl1.Config) bool {
	t.Helper()
	l1, err := devl1.Start(t.Context(), cfg)
	if err != nil {
		t.Fatal(err)
	}
	defer l1.Close()
	if err := l1.Mine(3); err != nil {
		t.Fatal(err)
	}
	if err := l1.Reorg(1); err != nil {
		t.Fatal(err)
	}
	head, err := l1.Client().HeaderByNumber(t.Context(), nil)
	if err != nil {
		t.Fatal(err)
	}
	return head.SlotNumber != nil
}

func TestAmsterdamIsStoredWithTheChain(t *testing.T) {
	cfg := devl1.Config{BlockTime: -1, Accounts: 1, DataDir: t.TempDir(), Amsterdam: true}
	if !runsAmsterdam(t, cfg) {
		t.Error("the new chain does not follow the Amsterdam rules")
	}
	cfg.Amsterdam = false
	if !runsAmsterdam(t, cfg) {
		t.Error("the resumed chain lost its fork")
	}
}

func TestAmsterdamIsRejectedForAnExistingOsakaChain(t *testing.T) {
	cfg := devl1.Config{BlockTime: -1, Accounts: 1, DataDir: t.TempDir()}
	if runsAmsterdam(t, cfg) {
		t.Error("the default chain follows the Amsterdam rules")
	}
	cfg.Amsterdam = true
	if _, err := devl1.Start(t.Context(), cfg); err == nil || !strings.Contains(err.Error(), "Osaka rules") {
		t.Errorf("got %v", err)
	}
}
