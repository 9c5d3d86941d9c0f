package store

import (
	"errors"
	"slices"

	"github.com/espresso-avs/espresso/core/types"
)

// inheritedFiles holds the highest file number of each series at the time when the store was opened. Those files may
// have been lost or damaged while the node was stopped, so a value in them is read before a signature relies on it.
type inheritedFiles struct{ written, kept, linked uint64 }

// noteInherited must be called before the first write.
func (s *Store) noteInherited() error {
	err := s.scan(bulkKey(s.links.last+1, nil), []byte{kindBulk + 1}, func(key, _ []byte) (bool, error) {
		s.links.last, _ = splitBulkKey(key) // A row refers to a lost file, so do not reuse its number.
		return true, nil
	})
	s.inherited = inheritedFiles{s.bulk.last, s.kept.last, s.links.last}
	return err
}

// hold reports whether any part of a row's value is in an inherited file.
func (f inheritedFiles) hold(row []byte) bool {
	switch {
	case isLinked(row):
		r, err := decodeLinked(row)
		return err != nil || slices.ContainsFunc(r.parts, func(p linkedPart) bool { return p.file <= f.linked })
	case isBulk(row):
		p, err := decodePosition(row)
		return err != nil || p.file <= f.written || p.file > keptFile && p.file <= f.kept
	default:
		return false
	}
}

// hasIntact reports whether a value is stored. If it is in a damaged inherited file, it is dropped and queued for
// repair.
func (s *Store) hasIntact(kind byte, e types.Epoch, commitment types.Hash) (bool, error) {
	row, err := s.get(dataKey(kind, e, commitment))
	if errors.Is(err, ErrNotFound) {
		return false, nil
	}
	if err != nil || !s.inherited.hold(row) {
		return err == nil, err
	}
	value, err := s.data(kind, e, commitment)
	return value != nil, err
}

// HasIntactData is like HasData, but verifies values that were written before the store was opened. A share does not
// count while its payload waits for repair.
func (s *Store) HasIntactData(e types.Epoch, commitment types.Hash) (bool, error) {
	if found, err := s.hasIntact(kindPayload, e, commitment); found || err != nil {
		return found, err
	}
	if damaged, err := s.NeedsRepair(e, commitment); damaged || err != nil {
		return false, err
	}
	return s.hasIntact(kindShare, e, commitment)
}
