package daemon

import (
	"path/filepath"
	"testing"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/internal/testutil/released"
)

// loadReleased returns the value of a verifiedFile in a release's devnet.
func loadReleased[T any](t *testing.T, dir, name string) *T {
	t.Helper()
	d, err := deploy.Load(filepath.Join(dir, "deployment.json"))
	if err != nil {
		t.Fatal(err)
	}
	value := verifiedFile[T]{filepath.Join(dir, name), d, zerolog.New(zerolog.NewTestWriter(t))}.load()
	if value == nil {
		t.Fatalf("%s was ignored", name)
	}
	return value
}

// Without these files, an upgraded service could not start while Ethereum is unreachable.
func TestVerifiedFilesOfEveryReleaseAreLoaded(t *testing.T) {
	for _, r := range released.Since(t, "0.4.0") {
		dir := r.Unpack(t, ".")
		start, err := loadReleased[registry.SavedStart](t, dir, "operator-0/data/genesis.verified.json").Start()
		if err != nil || start.Protocol < 4 || start.Params.EpochBlocks != 16 || len(start.Sockets) != 4 {
			t.Fatalf("%s: the genesis is %+v: %v", r.Release, start, err)
		}
		// The full node started before the first checkpoint.
		saved := loadReleased[savedCheckpoint](t, dir, "node-disk/data/checkpoint.verified.json")
		if saved.Anchor.Block != start.Block.Hash() || saved.Anchor.Params != start.Params || saved.Time.IsZero() {
			t.Errorf("%s: the checkpoint is %+v", r.Release, saved)
		}
		tables := loadReleased[savedTables](t, dir, "deployment.verified.json")
		if tables.Epoch == 0 || len(tables.Tables) == 0 {
			t.Errorf("%s: epoch %d has %d stake tables", r.Release, tables.Epoch, len(tables.Tables))
		}
		for _, table := range tables.Tables {
			if c, err := table.Committee(); err != nil || c.N() != 4 {
				t.Errorf("%s: the table of epoch %d is invalid: %v", r.Release, table.Epoch, err)
			}
		}
	}
}
