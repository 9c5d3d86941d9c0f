package renewal

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/atomicfile"
)

const (
	fileVersion = 1
	maxFile     = 4096
)

// Approval is an operator's decision that its node may renew certain stake tables.
type Approval struct {
	Version int          `json:"version"`
	Tables  []types.Hash `json:"tables"`
	Until   uint64       `json:"until_l1_block"` // The last finalized L1 block at which the approval holds.
}

// NewApproval returns the approval of tables whose stake the operator has checked at a finalized L1 block. That stake
// is slashable for one window, and a renewed table is valid for half of one. The approval lasts for a quarter, which
// leaves the last quarter for evidence.
func NewApproval(window, checkedAt uint64, tables ...types.Hash) Approval {
	return Approval{Version: fileVersion, Tables: tables, Until: checkedAt + window/4}
}

// Covers reports whether both tables of a statement may be renewed at a finalized L1 block.
func (a Approval) Covers(s types.Resume, finalized uint64) bool {
	return finalized <= a.Until && slices.Contains(a.Tables, s.Table) && slices.Contains(a.Tables, s.NextTable)
}

// File returns the path of the approval in a node's data directory.
func File(dataDir string) string { return filepath.Join(dataDir, "resume-approval.json") }

// Load reads an approval. If the file does not exist, the result covers nothing.
func Load(path string) (a Approval, err error) {
	in, err := os.Open(path)
	if errors.Is(err, fs.ErrNotExist) {
		return a, nil
	}
	if err != nil {
		return a, fmt.Errorf("read the approval of a resume: %w", err)
	}
	defer func() { _ = in.Close() }()
	if err = json.NewDecoder(io.LimitReader(in, maxFile)).Decode(&a); err == nil && a.Version != fileVersion {
		err = fmt.Errorf("the file has version %d, and this binary reads version %d", a.Version, fileVersion)
	}
	if err != nil {
		return Approval{}, fmt.Errorf("read %s: %w; remove it, or run `espresso operator approve-resume`", path, err)
	}
	return a, nil
}

// Save writes the approval. Every user can read the file, because the node may run as a different one.
func (a Approval) Save(path string) error {
	b, err := json.Marshal(a)
	if err == nil {
		err = atomicfile.Write(path, b, 0o644)
	}
	if err != nil {
		return fmt.Errorf("write the approval to the node's data directory: %w", err)
	}
	return nil
}
