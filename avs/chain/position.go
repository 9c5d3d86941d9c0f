package chain

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"os"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/atomicfile"
)

// A position file stores the last finalized block that this process saw. Its fields and their sizes in bytes are:
//
//	magic 8 | version 1 | chain ID 8 | number 8 | hash 32 | checksum 4
//
// The checksum is the start of the Keccak hash of all preceding bytes.
const (
	positionMagic   = "ESPL1POS"
	positionVersion = 1
	positionSize    = 8 + 1 + 8 + 8 + 32 + 4
)

// ErrDamagedPosition means that the position file, which stores the last finalized block across restarts, is corrupt.
var ErrDamagedPosition = errors.New("the file is damaged")

// Resume loads the last finalized block from the position file at path, and keeps that file up to date. This lets the
// Chain detect a conflicting finalized history across restarts. If the file does not exist, the first finalized block
// that a quorum reports is trusted. Call Resume before any other use of the Chain.
func (c *Chain) Resume(path string) error {
	raw, err := os.ReadFile(path)
	switch {
	case errors.Is(err, fs.ErrNotExist):
	case err != nil:
		return fmt.Errorf("read the Ethereum position: %w", err)
	default:
		id, ref, err := decodePosition(raw)
		if err != nil {
			return fmt.Errorf("read the Ethereum position %s: %w; if you trust the RPCs, remove the file", path, err)
		}
		if id != c.cfg.ChainID {
			return fmt.Errorf(
				"the Ethereum position %s is for chain %d, but chain %d is configured: use the data directory of "+
					"this chain", path, id, c.cfg.ChainID)
		}
		c.Trust(ref)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.path = path
	return nil
}

func (c *Chain) positionPath() string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.path
}

// savePosition atomically writes the last finalized block to the position file. A failure is only logged, because it
// only affects the check for a conflicting history after the next restart.
func (c *Chain) savePosition(ref types.L1Ref) {
	path := c.positionPath()
	if path == "" {
		return
	}
	c.writing.Lock()
	defer c.writing.Unlock()
	if ref.Number <= c.written { // Another goroutine has already written a later block.
		return
	}
	if err := atomicfile.Write(path, encodePosition(c.cfg.ChainID, ref), 0o600); err != nil {
		c.cfg.Log.Warn().Err(err).Msg("failed to save the last finalized Ethereum block")
		return
	}
	c.written = ref.Number
}

func encodePosition(chainID uint64, ref types.L1Ref) []byte {
	out := append(make([]byte, 0, positionSize), positionMagic...)
	out = append(out, positionVersion)
	out = binary.BigEndian.AppendUint64(out, chainID)
	out = binary.BigEndian.AppendUint64(out, ref.Number)
	out = append(out, ref.Hash[:]...)
	sum := types.Keccak(out)
	return append(out, sum[:4]...)
}

func decodePosition(raw []byte) (chainID uint64, ref types.L1Ref, err error) {
	if len(raw) != positionSize || string(raw[:8]) != positionMagic {
		return 0, ref, fmt.Errorf("%w: it is truncated or is not a position file", ErrDamagedPosition)
	}
	if raw[8] != positionVersion {
		return 0, ref, fmt.Errorf("the file has version %d, but this binary supports version %d", raw[8],
			positionVersion)
	}
	body := raw[:positionSize-4]
	if sum := types.Keccak(body); !bytes.Equal(sum[:4], raw[positionSize-4:]) {
		return 0, ref, fmt.Errorf("%w: wrong checksum", ErrDamagedPosition)
	}
	ref = types.L1Ref{Number: binary.BigEndian.Uint64(body[17:]), Hash: types.Hash(body[25:])}
	return binary.BigEndian.Uint64(body[9:]), ref, nil
}
