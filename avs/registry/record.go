package registry

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"reflect"
	"strings"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/internal/atomicfile"
)

// Record holds the genesis stake table and the proof of the light client's start, for use after Ethereum nodes have
// pruned those logs. Services store it in a file, and `espresso client table` prints it. It does not have to be
// trusted, because it is verified against the contracts' state and an L1 header.
type Record struct {
	Version int `json:"version"` // Always recordVersion.
	schema.StakeTable
	Started Receipt `json:"started"` // Proof of the transaction that started the light client.
}

// recordVersion must be increased if an older binary would misread the file. A file with a different version is never
// overwritten.
const recordVersion = 1

var errVersion = errors.New("written by a newer version")

// maxRecord is the maximum file size. The largest possible committee needs half of it.
const maxRecord = 16 << 20

// RecordFile returns the path of the genesis record that is stored alongside a deployment file.
func RecordFile(deployment string) string {
	return strings.TrimSuffix(deployment, filepath.Ext(deployment)) + ".genesis.json"
}

// readRecord reads a record file. It returns nil if the file does not exist.
func readRecord(path string) (*Record, error) {
	f, err := os.Open(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil //nolint:nilnil // documented
	}
	if err != nil {
		return nil, err
	}
	defer func() { _ = f.Close() }() // The file was only read.
	raw, err := io.ReadAll(io.LimitReader(f, maxRecord+1))
	if err != nil {
		return nil, err
	}
	if len(raw) > maxRecord {
		return nil, fmt.Errorf("the file exceeds %d bytes, which is too large for a stake table", maxRecord)
	}
	var r Record
	if err := json.Unmarshal(raw, &r); err != nil {
		return nil, err
	}
	if r.Version != recordVersion {
		return nil, fmt.Errorf("%w (%d): the file was not changed", errVersion, r.Version)
	}
	return &r, nil
}

// saveIfMissing writes the record, unless the file already contains it or has a different version. Write errors are
// ignored, because the next start can use another source.
func (r *Record) saveIfMissing(path string) {
	old, err := readRecord(path)
	if errors.Is(err, errVersion) || err == nil && old != nil && reflect.DeepEqual(old, r) {
		return
	}
	if atomicfile.MkdirAll(filepath.Dir(path), 0o700) == nil {
		_ = r.Save(path)
	}
}

// Save atomically writes the record to a file.
func (r *Record) Save(path string) error {
	raw, err := json.MarshalIndent(r, "", "  ")
	if err != nil {
		return fmt.Errorf("encode the genesis record: %w", err)
	}
	if err := atomicfile.Write(path, append(raw, '\n'), 0o644); err != nil {
		return fmt.Errorf("save the genesis record: %w", err)
	}
	return nil
}
