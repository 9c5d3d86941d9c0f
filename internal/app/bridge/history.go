package bridge

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/internal/atomicfile"
	"github.com/espresso-avs/espresso/internal/filelock"
)

const (
	historyVersion = 1
	// maxHistory is how many attestations the file retains. The contract still has the older ones.
	maxHistory = 256
)

// history stores an attester's recent attestations before they are signed. Unlike the contract, it also knows
// attestations that are pending, that a reorg has removed, or that a lagging endpoint has not seen.
type history struct {
	path   string // empty if the history is kept in memory
	memory map[uint64]common.Hash
}

type historyFile struct {
	Version int                    `json:"version"`
	Roots   map[uint64]common.Hash `json:"roots"` // by rollup block
}

// newHistory returns an operator's history for the rollup with a given genesis hash.
func newHistory(dir string, genesis common.Hash, operator common.Address) *history {
	h := &history{memory: map[uint64]common.Hash{}}
	if dir != "" {
		h.path = filepath.Join(dir, fmt.Sprintf("attestations-%x-%s.json", genesis[:8], operator))
	}
	return h
}

// roots returns the stored attestations.
func (h *history) roots() (map[uint64]common.Hash, error) {
	if h.path == "" {
		return h.memory, nil
	}
	raw, err := os.ReadFile(h.path)
	if errors.Is(err, os.ErrNotExist) {
		return map[uint64]common.Hash{}, nil
	} else if err != nil {
		return nil, fmt.Errorf("read the attestation history: %w", err)
	}
	var file historyFile
	if err := json.Unmarshal(raw, &file); err != nil || file.Version != historyVersion || file.Roots == nil {
		return nil, fmt.Errorf("the attestation history %s is damaged, or was written by a newer release. If you "+
			"have checked your rollup node, delete the file", h.path)
	}
	return file.Roots, nil
}

// add stores an attestation. It returns errConflict if the block already has a different one.
func (h *history) add(number uint64, root common.Hash) error {
	return h.update(func(roots map[uint64]common.Hash) error {
		if earlier, ok := roots[number]; ok && earlier != root {
			return conflictError(number, earlier, root)
		}
		if _, ok := roots[number]; !ok && len(roots) >= maxHistory {
			delete(roots, slices.Min(slices.Collect(maps.Keys(roots))))
		}
		roots[number] = root
		return nil
	})
}

// remove deletes the attestation for a block.
func (h *history) remove(number uint64) error {
	return h.update(func(roots map[uint64]common.Hash) error {
		delete(roots, number)
		return nil
	})
}

func (h *history) update(change func(roots map[uint64]common.Hash) error) error {
	if h.path == "" {
		return change(h.memory)
	}
	if err := atomicfile.MkdirAll(filepath.Dir(h.path), 0o700); err != nil {
		return fmt.Errorf("create the directory of the attestation history: %w", err)
	}
	lock, err := filelock.Acquire(h.path + ".lock")
	if err != nil {
		return fmt.Errorf("lock the attestation history: %w", err)
	}
	defer func() { _ = lock.Close() }() // nothing was written to the lock file
	roots, err := h.roots()
	if err != nil {
		return err
	}
	if err := change(roots); err != nil {
		return err
	}
	raw, err := json.Marshal(historyFile{Version: historyVersion, Roots: roots})
	if err != nil {
		return err
	}
	if err := atomicfile.Write(h.path, raw, 0o600); err != nil {
		return fmt.Errorf("write the attestation history: %w", err)
	}
	return nil
}
