package blobs

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/atomicfile"
)

// This file adds restored shares to a Store.

// A reference does not name its author, so these two addresses are charged instead.
var (
	unknownAuthor = types.Address{}
	badAuthors    = types.Address{19: 1} // For the proofs that replace the shares of badly encoded blobs.
)

// proofPart is the inverse of the fraction of the capacity that those proofs may use. A proof can be as large as the
// blob, so a faulty author could otherwise fill the whole store without exceeding its quota.
const proofPart = 8

var (
	errNoSpace   = errors.New("no space is left for shares; raise blobs.disk_gb, or free disk space")
	errNotLoaded = errors.New("the directory blobs has not been read yet")
)

// isRetained reports whether a blob has the file that is only deleted with its epoch.
func (s *Store) isRetained(id blob.ID) bool {
	info, err := os.Stat(s.path(id))
	return err == nil && info.Size() >= headerSize
}

// retains reports whether the store has a share, and will retain it because of a reference at height h.
func (s *Store) retains(id blob.ID, h types.Height) bool {
	return s.isPending(id, h) || s.isRetained(id)
}

// isPending reports whether the store has a pending share with a receipt that covers height h.
func (s *Store) isPending(id blob.ID, h types.Height) bool {
	s.mu.Lock()
	p := s.pending[id]
	s.mu.Unlock()
	if p == nil || h < p.from || p.until < h {
		return false
	}
	_, err := os.Stat(s.path(id) + pendingSuffix)
	return err == nil
}

// checkSpace returns errNoSpace unless a further file of the given size fits.
func (s *Store) checkSpace(size int64) error {
	if total, capacity := s.total.Load(), s.capacity(); total+costOf(size) > capacity {
		return fmt.Errorf("%w (they use %d of %d bytes)", errNoSpace, total, capacity)
	}
	return nil
}

// checkProofSpace is like checkSpace, for a file with the proof of a bad encoding.
func (s *Store) checkProofSpace(size int64) error {
	if used, _, capacity := s.space(badAuthors); used+costOf(size) > capacity/proofPart {
		return fmt.Errorf("%w (proofs of badly encoded blobs use %d of %d bytes)", errNoSpace, used, capacity/proofPart)
	}
	return s.checkSpace(size)
}

// restore durably stores the share of a blob that has been ordered. Concurrent calls can exceed the capacity by their
// shares. A file that it replaces stays charged until its epoch is removed.
func (s *Store) restore(id blob.ID, h header, share []byte) error {
	size := int64(headerSize + len(share))
	check := s.checkSpace
	if h.author == badAuthors {
		check = s.checkProofSpace
	}
	if err := check(size); err != nil {
		return err
	}
	s.files[id.Commitment[0]].Lock()
	defer s.files[id.Commitment[0]].Unlock()
	if err := atomicfile.MkdirAll(s.epochDir(id.Epoch), 0o700); err != nil {
		return err
	}
	if err := atomicfile.Write(s.path(id), slices.Concat(h.encode(), share), 0o600); err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := errors.Join(s.unseal(id.Epoch), s.openEpoch(id.Epoch)); err != nil {
		return err
	}
	s.charge(id.Epoch, h.author, costOf(size))
	return nil
}

// unseal lets the usage of an epoch change again, until the next call of seal. The caller must hold mu.
func (s *Store) unseal(e types.Epoch) error {
	if !s.sealed[e] {
		return nil
	}
	if u, err := s.readUsage(e); err == nil && s.open[e] == nil {
		s.open[e] = u
	}
	if err := os.Remove(filepath.Join(s.epochDir(e), usageFile)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	delete(s.sealed, e)
	return nil
}
