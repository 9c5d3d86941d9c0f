package blobs

import (
	"errors"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/atomicfile"
)

// This file loads, seals and removes the directories of a Store. Only one goroutine may call its methods.

// load restores the usage and the pending shares. It reads one file per sealed epoch, and the headers of the others.
func (s *Store) load() error {
	dirs, err := os.ReadDir(s.dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	found := NewStore(s.dir, s.limits)
	for _, dir := range dirs {
		if e, err := strconv.ParseUint(dir.Name(), 10, 64); err != nil {
			continue
		} else if err := found.loadEpoch(types.Epoch(e)); err != nil {
			return err
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.authors, s.open, s.sealed, s.pending = found.authors, found.open, found.sealed, found.pending
	s.total.Store(found.total.Load())
	s.loaded.Store(true)
	return nil
}

func (s *Store) loadEpoch(e types.Epoch) error {
	if u, err := s.readUsage(e); err == nil {
		s.sealed[e] = true
		for author, bytes := range u {
			s.charge(e, author, bytes)
		}
		return nil
	}
	files, err := os.ReadDir(s.epochDir(e))
	if err := errors.Join(err, s.openEpoch(e)); err != nil {
		return err
	}
	for _, file := range files {
		id, path := blob.ID{Epoch: e}, filepath.Join(s.epochDir(e), file.Name())
		name, pending := strings.CutSuffix(file.Name(), pendingSuffix)
		if strings.HasSuffix(name, atomicfile.TempSuffix) {
			err = errors.Join(err, os.Remove(path))
		} else if id.Commitment.UnmarshalText([]byte(name)) == nil {
			err = errors.Join(err, s.loadShare(id, path, pending))
		}
	}
	return err
}

// loadShare accounts for one file. If its header is unreadable, the file has no author and stays as long as its epoch.
func (s *Store) loadShare(id blob.ID, path string, pending bool) error {
	raw, size := make([]byte, headerSize), int64(0)
	if f, err := os.Open(path); err == nil {
		_, _ = io.ReadFull(f, raw) // The checksum detects a failure.
		size, _ = f.Seek(0, io.SeekEnd)
		_ = f.Close()
	}
	h, err := decodeHeader(raw)
	s.charge(id.Epoch, h.author, costOf(size))
	if pending && err != nil { // A later receipt would replace the unknown heights with its own.
		return os.Rename(path, s.path(id))
	}
	if pending {
		s.pending[id] = &pendingShare{header: h, receipts: []receiptCharge{{h, costOf(size)}}}
		s.pending[id].next.Store(uint64(h.from))
	}
	return nil
}

func (s *Store) readUsage(e types.Epoch) (usage, error) {
	raw, err := os.ReadFile(filepath.Join(s.epochDir(e), usageFile))
	if err != nil {
		return nil, err
	}
	return decodeUsage(raw)
}

// epochs returns the epochs that have a directory.
func (s *Store) epochs() []types.Epoch {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.AppendSeq(slices.Collect(maps.Keys(s.open)), maps.Keys(s.sealed))
}

// seal saves the usage of an epoch that gets no more shares, unless some of them are still pending.
func (s *Store) seal(e types.Epoch) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.sealed[e] {
		return nil
	}
	for id := range s.pending {
		if id.Epoch == e {
			return nil
		}
	}
	if err := atomicfile.Write(filepath.Join(s.epochDir(e), usageFile), s.open[e].encode(), 0o600); err != nil {
		return err
	}
	delete(s.open, e)
	s.sealed[e] = true
	return nil
}

// remove deletes all shares of an epoch. If its usage file is damaged, they stay charged until the next start.
func (s *Store) remove(e types.Epoch) error {
	u, _ := s.readUsage(e)
	s.mu.Lock()
	if s.open[e] != nil {
		u = s.open[e]
	}
	s.open[e] = u // A failed removal may delete the usage file.
	s.mu.Unlock()
	if err := os.RemoveAll(s.epochDir(e)); err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.open, e)
	delete(s.sealed, e)
	for author, bytes := range u {
		s.charge(e, author, -bytes)
	}
	maps.DeleteFunc(s.pending, func(id blob.ID, _ *pendingShare) bool { return id.Epoch == e })
	return nil
}
