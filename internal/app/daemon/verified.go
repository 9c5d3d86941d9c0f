package daemon

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/atomicfile"
)

const (
	verifiedVersion = 1
	// maxMemberJSON bounds the bytes of one operator in a saved stake table.
	maxMemberJSON = 512
	// maxSavedTables is twice the number of retained stake tables, because new ones are saved before old ones are
	// evicted.
	maxSavedTables = 2 * (tablesBefore + 3)
	// maxVerifiedSize fits the largest value, which is the stake tables of a relay or builder.
	maxVerifiedSize = maxSavedTables * types.MaxOperators * maxMemberJSON
)

// verifiedFile stores a value that a service has verified against Ethereum, so that the service can restart without
// Ethereum. It is a cache: a file that is damaged, has another version or belongs to another deployment is ignored.
type verifiedFile[T any] struct {
	path       string // Nothing is stored if this is empty.
	deployment *deploy.Deployment
	log        zerolog.Logger
}

type verifiedContent struct {
	Version  int             `json:"version"`
	Checksum types.Hash      `json:"checksum"` // Covers the deployment and Value.
	Value    json.RawMessage `json:"value"`
}

// verifiedPath returns the path of the verifiedFile that belongs to the JSON file at path.
func verifiedPath(path string) string { return strings.TrimSuffix(path, ".json") + ".verified.json" }

func (f verifiedFile[T]) checksum(value []byte) types.Hash {
	d := f.deployment
	return types.Keccak(fmt.Appendf(nil, "%d %s %s %d %s", d.ChainID, d.EspressoAVS, d.LightClient, d.DeployedAtBlock,
		value))
}

// save stores value. It only logs a failure, because the service can run without the file.
func (f verifiedFile[T]) save(value *T) {
	if f.path == "" {
		return
	}
	raw, err := json.Marshal(value)
	if old, readErr := f.read(); readErr == nil && bytes.Equal(old, raw) {
		return
	}
	if err == nil {
		raw, err = json.Marshal(verifiedContent{verifiedVersion, f.checksum(raw), raw})
	}
	if err == nil {
		err = atomicfile.Write(f.path, raw, 0o600)
	}
	if err != nil {
		f.log.Warn().Err(err).Msg("failed to save verified data; the next start may have to wait for Ethereum")
	}
}

// load returns the stored value, or nil if there is no usable one.
func (f verifiedFile[T]) load() *T {
	value := new(T)
	raw, err := f.read()
	if err == nil {
		err = json.Unmarshal(raw, value)
	}
	if err == nil {
		return value
	}
	if !errors.Is(err, fs.ErrNotExist) {
		f.log.Warn().Err(err).Str("file", f.path).Msg("ignoring saved data, which is read from Ethereum again")
	}
	return nil
}

func (f verifiedFile[T]) read() ([]byte, error) {
	if info, err := os.Stat(f.path); err == nil && info.Size() > maxVerifiedSize {
		return nil, fmt.Errorf("the file exceeds %d bytes", maxVerifiedSize)
	}
	raw, err := os.ReadFile(f.path)
	if err != nil {
		return nil, err
	}
	var content verifiedContent
	switch err := json.Unmarshal(raw, &content); {
	case err != nil:
		return nil, err
	case content.Version != verifiedVersion:
		return nil, fmt.Errorf("the file has version %d, want %d", content.Version, verifiedVersion)
	case content.Checksum != f.checksum(content.Value):
		return nil, errors.New("the file is damaged, or belongs to a different deployment")
	}
	return content.Value, nil
}
