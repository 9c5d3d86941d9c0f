package chain

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/espresso-avs/espresso/core/types"
)

// A position file is the last finalized block that this program saw:
//
//	magic 8 | version 1 | chain id 8 | number 8 | hash 32 | first 4 bytes of the keccak of all before
const (
	positionMagic   = "ESPL1POS"
	positionVersion = 1
	positionSize    = 8 + 1 + 8 + 8 + 32 + 4
)

// ErrDamagedPosition means that the file that Resume reads is damaged.
var ErrDamagedPosition = errors.New("the file is damaged")

// Resume continues from the position kept in a file, so that a finalized chain which contradicts it is refused also
// after a restart, and keeps the file up to date from now on. A missing file begins at the first answer. Call it before
// the Chain is used.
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
				"the Ethereum position %s is of chain %d, the configuration says %d: use the data directory of this "+
					"chain", path, id, c.cfg.ChainID)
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

// savePosition writes the position, whole or not at all. A disk that refuses costs the check of the next start, not
// this run.
func (c *Chain) savePosition(ref types.L1Ref) {
	path := c.positionPath()
	if path == "" {
		return
	}
	c.writing.Lock()
	defer c.writing.Unlock()
	if ref.Number <= c.written { // another goroutine wrote a later one
		return
	}
	if err := replaceFile(path, encodePosition(c.cfg.ChainID, ref)); err != nil {
		c.cfg.Log.Warn().Err(err).Msg("ethereum position not kept")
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
		return 0, ref, fmt.Errorf("%w: it was cut off, or is not a position file", ErrDamagedPosition)
	}
	if raw[8] != positionVersion {
		return 0, ref, fmt.Errorf("it has version %d, this program knows %d", raw[8], positionVersion)
	}
	body := raw[:positionSize-4]
	if sum := types.Keccak(body); !bytes.Equal(sum[:4], raw[positionSize-4:]) {
		return 0, ref, fmt.Errorf("%w: wrong checksum", ErrDamagedPosition)
	}
	ref = types.L1Ref{Number: binary.BigEndian.Uint64(body[17:]), Hash: types.Hash(body[25:])}
	return binary.BigEndian.Uint64(body[9:]), ref, nil
}

// replaceFile is durable when it returns.
func replaceFile(path string, content []byte) error {
	dir := filepath.Dir(path)
	tmp, err := os.CreateTemp(dir, filepath.Base(path)+".*.tmp")
	if err != nil {
		return err
	}
	_, err = tmp.Write(content)
	if err == nil {
		err = tmp.Sync()
	}
	if err = errors.Join(err, tmp.Close()); err == nil {
		err = os.Rename(tmp.Name(), path)
	}
	if err != nil {
		return errors.Join(err, os.Remove(tmp.Name()))
	}
	parent, err := os.Open(dir)
	if err != nil {
		return err
	}
	return errors.Join(parent.Sync(), parent.Close())
}
