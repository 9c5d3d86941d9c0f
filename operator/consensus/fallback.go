package consensus

import (
	"encoding/json"
	"fmt"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/atomicfile"
)

// fallbackFile stores this node's latest commit in a fallback era, as the response of GET /v0/evidence/fallback. Until
// a steady era commits a later block, it is the only proof that the block is final. It must be on disk, because a node
// stops when it sees a conflicting chain. Only the loop uses it.
type fallbackFile struct {
	path   string // If it is empty, nothing is stored.
	blocks blockSource
	lane   types.Slot
	stored schema.FallbackCommit
	tc     *types.TC // The latest timeout certificate that names elected lanes.
}

// noteCommit replaces the stored commit.
func (f *fallbackFile) noteCommit(c *types.Checkpoint) error {
	f.lane, f.stored = c.Cert.Slot, schema.FallbackCommit{Commit: types.EncodeCheckpoint(c)}
	if child, err := f.blocks.Block(c.Cert.Block); err == nil {
		f.stored.QC = types.EncodeMessage(&types.QCMsg{QC: child.Cert})
	}
	return f.write()
}

// noteTC stores the first timeout certificate that names the lane of the stored commit. tc may be nil.
func (f *fallbackFile) noteTC(tc *types.TC) error {
	if f.tc = tc; f.stored.TC != nil || !f.isEndorsed() {
		return nil
	}
	return f.write()
}

func (f *fallbackFile) isEndorsed() bool {
	return f.stored.Commit != nil && f.tc != nil && f.tc.Epoch == f.lane.Epoch &&
		f.tc.Lanes.Of(f.lane.Era) == f.lane.Lane
}

func (f *fallbackFile) write() error {
	if f.isEndorsed() {
		f.stored.TC = types.EncodeMessage(&types.TCMsg{TC: *f.tc})
	}
	content, err := json.Marshal(f.stored)
	if err == nil && f.path != "" {
		err = atomicfile.Write(f.path, content, 0o600)
	}
	if err != nil {
		return fmt.Errorf("store the commit of a fallback era: %w", err)
	}
	return nil
}
