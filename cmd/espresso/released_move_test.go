package main

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/internal/testutil/released"
	"github.com/espresso-avs/espresso/operator"
)

func TestMissingFilesReadsTheListOfARelease(t *testing.T) {
	dir := released.Incident050.Unpack(t, ".")
	cfg := &operator.Config{DataDir: filepath.Join(dir, "operator-3/data")}
	lost := filepath.Join(cfg.DataDir, "evidence.stop")
	if err := os.Remove(lost); err != nil {
		t.Fatal(err)
	}
	missing, listed, err := missingFiles(filepath.Join(dir, "protection.json"), cfg)
	if err != nil || !listed || !slices.Equal(missing, []string{lost}) {
		t.Errorf("got %q, want only %s: %v", missing, lost, err)
	}
}
