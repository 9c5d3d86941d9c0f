package consensus

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
)

type anyBlock struct{}

func (anyBlock) Block(types.Hash) (*types.Block, error) { return &types.Block{}, nil }

func TestFallbackFileStoresCommitWithCertificateThatNamesItsLane(t *testing.T) {
	f := fallbackFile{path: filepath.Join(t.TempDir(), "fallback"), blocks: anyBlock{}}
	commit := func(era types.Era) error {
		return f.noteCommit(&types.Checkpoint{Cert: types.QC{Slot: types.Slot{Era: era, View: 2, Lane: 2}}})
	}
	timeout := func(lanes ...types.Lane) error {
		return f.noteTC(&types.TC{Era: types.Era(2 * len(lanes)), Lanes: lanes,
			Elected: types.ElectedLanes(lanes).Root()})
	}
	want := func(step error, era types.Era, certificates int) {
		t.Helper()
		var stored schema.FallbackCommit
		content, err := os.ReadFile(f.path)
		if err := errors.Join(step, err, json.Unmarshal(content, &stored)); err != nil {
			t.Fatal(err)
		}
		c, messages, err := stored.Decode()
		if err != nil || c.Cert.Slot.Era != era || len(messages) != certificates {
			t.Fatalf("stored %+v with %d certificates: %v", c, len(messages), err)
		}
	}
	want(commit(1), 1, 1)
	want(timeout(2), 1, 2)
	want(commit(3), 3, 1)
	want(timeout(2, 2, 2), 3, 2)
	want(commit(5), 5, 2) // A node that catches up sees the timeout certificate first.
}
