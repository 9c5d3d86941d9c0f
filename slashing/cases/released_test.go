package cases

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/released"
)

// This release must read the operator's and the slasher's store of each release, and encode every record identically.
func TestStoreOfEveryReleaseIsReadable(t *testing.T) {
	for _, r := range released.All {
		for _, path := range []string{
			filepath.Join(r.Unpack(t, "operator-0/data"), "evidence"), filepath.Join(r.Unpack(t, "slasher/data"),
				"docket"),
		} {
			content, err := os.ReadFile(path)
			if err != nil {
				t.Fatal(err)
			}
			d, err := Open(path)
			if err != nil {
				t.Fatal(err)
			}
			if n := len(d.Cases()); n != r.Cases {
				t.Errorf("%s: %s has %d cases, want %d", r.Release, path, n, r.Cases)
			}
			if err := d.Close(); err != nil {
				t.Error(err)
			}
			for rest := content; len(rest) > 0; {
				rec, n, err := split(rest)
				if err != nil || !bytes.Equal(rec.encode(), rest[:n]) {
					t.Fatalf("%s: a record of %s is written otherwise: %v", r.Release, path, err)
				}
				rest = rest[n:]
			}
		}
	}
}

// A record with a later version or an unknown kind must not be treated as corrupt or incomplete.
func TestOpenRejectsNewerStoreWithoutChangingIt(t *testing.T) {
	good := (&record{id: types.Hash{1}, salt: &types.Hash{2}}).encode()
	known := (&record{add: &Case{ID: types.Hash{1}, Evidence: []byte{99, 1, 2}}}).encode()
	for name, later := range map[string][]byte{
		"version": append([]byte{99}, good[frame+1:]...), "kind": append([]byte{recordVersion, 99}, good[frame+2:]...),
		"evidence's version": known[frame:],
	} {
		path := filepath.Join(t.TempDir(), "docket")
		content := framed(later)
		if err := os.WriteFile(path, content, 0o600); err != nil {
			t.Fatal(err)
		}
		_, err := Open(path)
		_, rerr := Read(path)
		if !errors.Is(err, ErrNewer) || !errors.Is(rerr, ErrNewer) || !strings.Contains(err.Error(), "Never remove") {
			t.Errorf("%s: opened as %v, read as %v", name, err, rerr)
		}
		if after, err := os.ReadFile(path); err != nil || !bytes.Equal(after, content) {
			t.Errorf("%s: the file was touched: %v", name, err)
		}
	}
}
