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
	file := filepath.Join(released.Storage.Unpack(t, "keys"), "deposit_data.json")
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
