package aggregator

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/atomicfile"
)

// pendingPost is a checkpoint that was submitted to the transaction manager and has no final outcome yet.
type pendingPost struct {
	Height types.Height `json:"height"`
	Block  types.Hash   `json:"block"`
	Job    common.Hash  `json:"job"`
	Sent   time.Time    `json:"sent"`
	// Extends is the block that the checkpoint is proven to extend, or zero if the light client is not strict.
	Extends types.Hash `json:"extends,omitzero"`
}

// state is what the aggregator stores across restarts. The transaction journal holds the transactions, and this records
// which checkpoints they carry.
type state struct {
	InFlight  []pendingPost `json:"in_flight"`
	Refused   types.Height  `json:"refused"`
	RefusedAt time.Time     `json:"refused_at"`
	Large     *largePost    `json:"large,omitempty"` // The checkpoint that is being posted in parts, if any.
	// RefusedExtends is the block that the checkpoint of height Refused was proven to extend, or zero.
	RefusedExtends types.Hash `json:"refused_extends,omitzero"`
}

func (s *state) lastRefused() *pendingPost {
	return &pendingPost{Height: s.Refused, Extends: s.RefusedExtends}
}

// stateVersion must be increased if an older binary, which ignores unknown fields, would misread the file. Version 1
// has no version field. Later versions store it as "version".
const stateVersion = 1

// maxState is the maximum file size. It is generous, because only a few checkpoints are ever pending.
const maxState = 1 << 20

func loadState(path string) (*state, error) {
	b, err := os.ReadFile(path)
	if errors.Is(err, os.ErrNotExist) {
		return &state{}, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read aggregator state: %w", err)
	}
	s, err := decodeState(b)
	if err != nil {
		return nil, fmt.Errorf("read aggregator state %s: %w. The file may be removed: only a few log "+
			"lines depend on it", path, err)
	}
	return s, nil
}

// decodeState parses the state file. It ignores unknown fields, so that a newer release can add fields and a downgrade
// remains possible.
func decodeState(b []byte) (*state, error) {
	if len(b) > maxState {
		return nil, fmt.Errorf("%d bytes, limit %d", len(b), maxState)
	}
	var of struct {
		Version int `json:"version"`
	}
	if err := json.Unmarshal(b, &of); err == nil && of.Version > stateVersion {
		return nil, fmt.Errorf("the file was written by a newer release (it has version %d, and this binary reads "+
			"version %d)",
			of.Version, stateVersion)
	}
	d := json.NewDecoder(bytes.NewReader(b))
	var s state
	if err := d.Decode(&s); err != nil {
		return nil, err
	}
	if d.More() {
		return nil, errors.New("unexpected data after the end of the state")
	}
	return &s, nil
}

// save atomically writes the state to a file.
func (s *state) save(path string) error {
	b, err := json.Marshal(s)
	if err != nil {
		return fmt.Errorf("encode aggregator state: %w", err)
	}
	if err := atomicfile.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return fmt.Errorf("create the data directory: %w", err)
	}
	if err := atomicfile.Write(path, b, 0o600); err != nil {
		return fmt.Errorf("write aggregator state: %w", err)
	}
	return nil
}
