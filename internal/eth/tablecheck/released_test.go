package tablecheck

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/espresso-avs/espresso/internal/testutil/released"
)

func TestResultsOfEveryReleaseAreReadable(t *testing.T) {
	for _, r := range released.Since(t, "0.4.0") {
		path := filepath.Join(r.Unpack(t, "aggregator/data"), "tables.json")
		before, readErr := os.ReadFile(path)
		records, err := load(path)
		if err := errors.Join(err, readErr); err != nil || len(records) < 3 {
			t.Fatalf("%s: %d tables, %v", r.Release, len(records), err)
		}
		for epoch, got := range records {
			if int(got.Epoch) != epoch || got.Result != True || got.Commitment.IsZero() || got.L1Block == 0 {
				t.Errorf("%s: epoch %d has the record %+v", r.Release, epoch, got)
			}
		}
		err = save(path, records)
		if after, readErr := os.ReadFile(path); errors.Join(err, readErr) != nil || !bytes.Equal(before, after) {
			t.Errorf("%s: %s is written as %s: %v", r.Release, before, after, errors.Join(err, readErr))
		}
	}
}
