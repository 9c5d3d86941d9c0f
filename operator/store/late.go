package store

import (
	"errors"

	"github.com/cockroachdb/pebble/v2"

	"github.com/espresso-avs/espresso/core/types"
)

// A block is late if it is indexed when the files of the transaction index already cover a later height. Open would not
// add it again, so it has a marker until its entries are in a file too.

var metaLate = metaKey("late/")

func lateKey(h types.Height) []byte { return append(metaKey("late/"), heightKey(0, h)[1:]...) }

// putRun stores the row with a block's transactions, and adds their hashes to the index.
func (s *Store) putRun(h types.Height, row []byte, hashes []types.Hash) error {
	s.runMu.Lock()
	defer s.runMu.Unlock()
	return s.useIndex(func() error {
		if covered, any := s.index.Covered(); any && h <= covered {
			if err := s.db.Set(lateKey(h), nil, pebble.NoSync); err != nil {
				return err
			}
			s.hasLate = true
		}
		if err := s.db.Set(heightKey(kindRun, h), row, pebble.NoSync); err != nil {
			return err
		}
		if err := s.index.Add(h, hashes); err != nil || !s.hasLate || !s.index.Flushed() {
			return err
		}
		s.hasLate = false
		return s.db.DeleteRange(metaLate, after(metaLate), pebble.NoSync)
	})
}

// addLate adds the blocks that have a marker to the index.
func (s *Store) addLate() error {
	return s.scan(metaLate, after(metaLate), func(marker, _ []byte) (bool, error) {
		s.hasLate = true
		key := append([]byte{kindRun}, marker[len(metaLate):]...)
		row, err := s.get(key)
		if errors.Is(err, ErrNotFound) {
			return true, nil // The block has been pruned.
		}
		if err != nil {
			return false, err
		}
		r, err := decodeRun(row)
		if err != nil {
			return false, s.corrupt(key, err)
		}
		return true, s.index.Add(heightOf(key), r.hashes())
	})
}

// HasIndexed reports whether PutTransactions was called for height h, and its result has not been pruned.
func (s *Store) HasIndexed(h types.Height) (bool, error) { return s.hasKey(heightKey(kindRun, h)) }

func (s *Store) hasKey(key []byte) (bool, error) {
	_, err := s.get(key)
	if errors.Is(err, ErrNotFound) {
		return false, nil
	}
	return err == nil, err
}
