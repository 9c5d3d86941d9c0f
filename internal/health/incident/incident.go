// Package incident stores why an operator's node has stopped signing after evidence against its own key, and which
// evidence the user has dealt with.
//
// There are two files next to the evidence store. Only the node writes the stop file, and only `espresso operator
// acknowledge` writes the acknowledgement, so the command also works while the node is running.
package incident

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/atomicfile"
)

const version = 1

// Offense is a verified offense by the node's key. As an error, it explains the stop and the next steps.
type Offense struct {
	ID       types.Hash    `json:"id"` // The evidence ID, which does not depend on the encoding.
	Operator types.Address `json:"operator"`
	Key      string        `json:"key"` // The public key, as bls.PublicKey.String prints it.
	Kind     string        `json:"kind"`
	Slot     string        `json:"slot"`
	L1Block  uint64        `json:"l1_block,omitempty"` // The block of the slash, if the node saw it on Ethereum.
}

// Summary describes the offense in one clause.
func (o *Offense) Summary() string {
	text := fmt.Sprintf("the node's BLS key signed conflicting messages (%s at slot %s, evidence %s)", o.Kind, o.Slot,
		o.ID)
	if o.L1Block > 0 {
		text += fmt.Sprintf(", and was slashed in L1 block %d", o.L1Block)
	}
	return text
}

// Remedy lists what the user must do before the node signs again.
const Remedy = "remove the cause, such as a second machine or a restored backup, and run `espresso operator " +
	"acknowledge`. If you find no cause, replace the key with `espresso operator rotate-key` (docs/operators/keys.md)"

// Error implements error.
func (o *Offense) Error() string { return "signing has stopped because " + o.Summary() + ": " + Remedy }

// Stop is what the node has found.
type Stop struct {
	Version int      `json:"version"`
	Offense *Offense `json:"offense,omitempty"` // The offense that last stopped the node.
	// Cleared is an L1 block up to which every slash was for an acknowledged offense, or for an earlier key.
	Cleared uint64 `json:"cleared_l1_block,omitempty"`
	// Boundary is kept here because the node may later lack the blocks from which it was derived.
	Boundary *Boundary `json:"boundary,omitempty"`
}

// Boundary is the position in consensus that corresponds to the time of an acknowledgement.
type Boundary struct {
	Time time.Time  `json:"time"`
	Rank types.Rank `json:"rank"` // The rank of the chain's first block after Time.
}

// Acknowledgement covers every offense before its time, and also the listed ones, whose slots may be later.
type Acknowledgement struct {
	Version  int          `json:"version"`
	Time     time.Time    `json:"time"`     // Zero if the user has acknowledged nothing.
	L1Block  uint64       `json:"l1_block"` // It covers all slashes up to this block.
	Evidence []types.Hash `json:"evidence"`
}

// Names reports whether the user had already been shown the offense, or its slash, when acknowledging.
func (a *Acknowledgement) Names(o *Offense) bool {
	return slices.Contains(a.Evidence, o.ID) || o.L1Block > 0 && o.L1Block <= a.L1Block
}

// Files is the path of a node's evidence store, from which the names of both files are derived.
type Files string

// Of returns the files of a node with the given settings evidence_file and data_dir.
func Of(evidenceFile, dataDir string) Files {
	return Files(cmp.Or(evidenceFile, filepath.Join(dataDir, "evidence")))
}

func (f Files) stop() string            { return string(f) + ".stop" }
func (f Files) acknowledgement() string { return string(f) + ".acknowledged" }

// Stop reads the stop file. A missing file is an empty one.
func (f Files) Stop() (s Stop, err error) {
	err = read(f.stop(), &s, &s.Version, "the node may have stopped because of evidence against its key; rule that "+
		"out with `espresso operator status`, and then remove the file")
	return s, err
}

// Acknowledgement reads the acknowledgement. A missing file acknowledges nothing.
func (f Files) Acknowledgement() (a Acknowledgement, err error) {
	err = read(f.acknowledgement(), &a, &a.Version, "remove the file, and run `espresso operator acknowledge` again")
	return a, err
}

// Unacknowledged returns the offense that has stopped the node, or nil if there is none or the user has acknowledged
// it. The caller must check that the node still uses the offense's key.
func (f Files) Unacknowledged() (*Offense, error) {
	s, err := f.Stop()
	if err != nil || s.Offense == nil {
		return nil, err
	}
	a, err := f.Acknowledgement()
	if err != nil || a.Names(s.Offense) {
		return nil, err
	}
	return s.Offense, nil
}

// UpdateStop durably changes the stop file.
func (f Files) UpdateStop(change func(*Stop)) error {
	s, err := f.Stop()
	if err != nil {
		return err
	}
	change(&s)
	s.Version = version
	return write(f.stop(), s)
}

// Acknowledge durably records that the user has dealt with the offense that has stopped the node, with the given
// evidence, and with everything up to the given time and L1 block. It keeps what was acknowledged earlier.
func (f Files) Acknowledge(now time.Time, l1Block uint64, evidence ...types.Hash) (Acknowledgement, error) {
	s, stopErr := f.Stop()
	a, err := f.Acknowledgement()
	if err = errors.Join(stopErr, err); err != nil {
		return a, err
	}
	a.Version, a.Time, a.L1Block = version, now.UTC(), max(a.L1Block, l1Block)
	a.Evidence = append(append([]types.Hash{}, a.Evidence...), evidence...)
	if o := s.Offense; o != nil {
		a.Evidence, a.L1Block = append(a.Evidence, o.ID), max(a.L1Block, o.L1Block)
	}
	slices.SortFunc(a.Evidence, types.Hash.Compare)
	a.Evidence = slices.Compact(a.Evidence)
	return a, write(f.acknowledgement(), a)
}

func read(path string, into any, found *int, remedy string) error {
	raw, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	switch err := json.Unmarshal(raw, into); {
	case *found > version:
		return fmt.Errorf("%s was written by a newer release: run that release again", path)
	case err != nil || *found != version:
		return fmt.Errorf("%s is damaged: %s", path, remedy)
	}
	return nil
}

func write(path string, content any) error {
	raw, err := json.MarshalIndent(content, "", "  ")
	if err == nil {
		err = atomicfile.MkdirAll(filepath.Dir(path), 0o700)
	}
	if err != nil {
		return err
	}
	return atomicfile.Write(path, append(raw, '\n'), 0o600)
}
