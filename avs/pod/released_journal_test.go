package pod

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/espresso-avs/espresso/avs/beaconchain"
	"github.com/espresso-avs/espresso/internal/testutil/released"
)

func TestReadJournalFindsTheMinedDepositOfARelease(t *testing.T) {
	t.Run("0.3.0", func(t *testing.T) { checkReleasedDeposit(t, released.Storage) })
	t.Run("0.4.0", func(t *testing.T) { checkReleasedDeposit(t, released.Storage040) })
	t.Run("0.5.0", func(t *testing.T) { checkReleasedDeposit(t, released.Storage050) })
}

func checkReleasedDeposit(t *testing.T, scenario released.Scenario) {
	file := filepath.Join(scenario.Unpack(t, "keys"), "deposit_data.json")
	raw, err := os.ReadFile(file)
	entries, parseErr := beaconchain.ParseDeposits(raw)
	j, journalErr := readJournal(file + ".sent")
	if err := errors.Join(err, parseErr, journalErr); err != nil {
		t.Fatal(err)
	}
	if len(j.signed) != 1 || j.entries[minedKey(&entries[0])] != j.signed[0].Hash().Hex() {
		t.Errorf("the deposit is not recorded as mined: %v", j.entries)
	}
}
