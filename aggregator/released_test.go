package aggregator

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/internal/testutil/released"
)

// This release must read the state file of every earlier release. It must also write the same bytes, so that a
// downgrade remains possible.
func TestStateOfEveryReleaseIsReadable(t *testing.T) {
	for _, r := range released.All {
		unpack := r.Unpack
		if r.Release == "0.3.0" { // The aggregator of its devnet was idle when it stopped.
			unpack = released.Encrypted.Unpack
		}
		path := filepath.Join(unpack(t, "aggregator/data"), "checkpoints.json")
		before, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		s, err := loadState(path)
		if err != nil {
			t.Fatal(err)
		}
		if len(s.InFlight) == 0 {
			t.Errorf("%s: no checkpoint was in flight", r.Release)
		}
		if err := s.save(path); err != nil {
			t.Fatal(err)
		}
		if after, err := os.ReadFile(path); err != nil || !bytes.Equal(before, after) {
			t.Errorf("%s: %s is written as %s, %v", r.Release, before, after, err)
		}
	}
}

// Unknown fields are ignored. A newer version is rejected, and the file is not changed.
func TestLoadStateHandlesNewerRelease(t *testing.T) {
	path := filepath.Join(t.TempDir(), "checkpoints.json")
	for content, says := range map[string]string{
		`{"refused":7,"fees":[1,2]}`:                "",
		`{"version":1,"refused":7}`:                 "",
		`{"version":2,"refused":"another meaning"}`: "a newer release (it has version 2",
	} {
		if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
		s, err := loadState(path)
		if says == "" && (err != nil || s.Refused != 7) {
			t.Errorf("%s: %+v, %v", content, s, err)
		}
		if says != "" && (err == nil || !strings.Contains(err.Error(), says) || !strings.Contains(err.Error(),
			"may be removed")) {
			t.Errorf("%s: %v", content, err)
		}
		if after, err := os.ReadFile(path); err != nil || string(after) != content {
			t.Errorf("%s became %s, %v", content, after, err)
		}
	}
}
