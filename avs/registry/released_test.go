package registry

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/espresso-avs/espresso/avs/deployment"
	"github.com/espresso-avs/espresso/internal/testutil/released"
)

// This release must also write the same bytes, so that a downgrade remains possible.
func TestDeploymentAndGenesisOfEveryReleaseAreReadable(t *testing.T) {
	for _, r := range released.Since(t, "0.2.0") {
		file := filepath.Join(r.Unpack(t, "."), "deployment.json")
		d, loadErr := deployment.Load(file)
		record, err := readRecord(RecordFile(file))
		if err := errors.Join(err, loadErr); err != nil || record == nil {
			t.Fatalf("%s: no genesis record: %v", r.Release, err)
		}
		if table, err := record.Committee(); err != nil || table.N() != 4 || record.Domain() != d.Domain() {
			t.Errorf("%s: the genesis record is not the table of the deployment: %v", r.Release, err)
		}
		for path, save := range map[string]func(string) error{file: d.Save, RecordFile(file): record.Save} {
			before, readErr := os.ReadFile(path)
			saveErr := save(path + ".again")
			after, err := os.ReadFile(path + ".again")
			if err := errors.Join(err, readErr, saveErr); err != nil || !bytes.Equal(before, after) {
				t.Errorf("%s: %s is written as %s: %v", r.Release, before, after, err)
			}
		}
	}
}
