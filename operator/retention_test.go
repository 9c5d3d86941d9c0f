package operator

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/rs/zerolog"
)

func TestRetentionIsAtLeastThePromisedPeriod(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name, file              string
		chain, configured, want uint64 // If want is 0, the node must not start.
	}{
		{"the default", "", 1, 0, 500},
		{"a lower setting", "", 1, 20, 500},
		{"a higher setting", "", 1, 900, 900},
		{"the devnet's file on another chain", "60\n", 1, 20, 500},
		{"a devnet without the file", "", devnetChainID, 20, 500},
		{"a devnet with the default period", "0\n", devnetChainID, 20, 500},
		{"a devnet with a short period", "60\n", devnetChainID, 20, 60},
		{"a damaged file", "sixty", devnetChainID, 0, 0},
	} {
		dir := t.TempDir()
		n := &Node{cfg: Config{Deployment: filepath.Join(dir, "deployment.json")}}
		n.cfg.Storage.Retention, n.deps.Log = c.configured, zerolog.Nop()
		n.deps.Start.Window, n.deps.Start.Domain.ChainID = 500, c.chain
		if c.file != "" {
			if err := os.WriteFile(filepath.Join(dir, devnetPeriodFile), []byte(c.file), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		if err := n.chooseRetention(); n.retain.L1Blocks != c.want || (err != nil) != (c.want == 0) {
			t.Errorf("%s: got %d L1 blocks and %v, want %d", c.name, n.retain.L1Blocks, err, c.want)
		}
	}
}
