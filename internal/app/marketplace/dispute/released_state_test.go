package dispute

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/marketplace"
	"github.com/espresso-avs/espresso/core/market"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/released"
)

// loadReleased loads a file that a release wrote, and checks that the watcher would write the same bytes.
func loadReleased(t *testing.T, path string, d *deploy.Deployment) *Watcher {
	t.Helper()
	w := &Watcher{
		set:        Settings{File: path},
		prover:     &Prover{Contract: &marketplace.Contract{Address: d.Marketplace}},
		inbox:      new(inbox),
		challenges: map[marketplace.Position]*Record{},
	}
	before, err := os.ReadFile(path)
	if err := errors.Join(err, w.load(), w.save()); err != nil || !bytes.Equal(w.saved, before) {
		t.Fatalf("%s is written as %s: %v", before, w.saved, err)
	}
	return w
}

func TestWatcherLoadsTheOpenDisputesOfARelease(t *testing.T) {
	t.Run("0.3.0", func(t *testing.T) { checkReleasedDisputes(t, released.Market, false) })
	t.Run("0.4.0", func(t *testing.T) { checkReleasedDisputes(t, released.Market040, true) })
	t.Run("0.5.0", func(t *testing.T) { checkReleasedDisputes(t, released.Market050, true) })
}

func checkReleasedDisputes(t *testing.T, scenario released.Scenario, padded bool) {
	dir := scenario.Unpack(t, ".")
	d, err := deploy.Load(filepath.Join(dir, "deployment.json"))
	if err != nil {
		t.Fatal(err)
	}
	if w := loadReleased(t, filepath.Join(dir, "challenges.json"), d); len(w.challenges) == 0 {
		t.Error("no challenge is open")
	}
	w := loadReleased(t, filepath.Join(dir, "cases.json"), d)
	if len(w.cases) != 1 || len(w.cases[0].Contradiction) != 2 {
		t.Fatalf("want one contradiction, got %s", w.saved)
	}
	m := market.Marketplace{Domain: market.DomainOf(d.ChainID, types.Address(d.Marketplace), padded), Padded: padded}
	for _, p := range w.cases[0].Contradiction {
		if signer, err := m.Signer(p); err != nil || signer != types.Address(w.cases[0].Preconfer) {
			t.Errorf("a promise is signed by %s, want %s: %v", signer, w.cases[0].Preconfer, err)
		}
	}
}
