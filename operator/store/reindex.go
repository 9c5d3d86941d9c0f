package store

import (
	"errors"
	"fmt"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/store/txindex"
)

// transactionRows are the kinds of row from which the index is built, each with a function that decodes the hashes.
var transactionRows = []struct {
	kind   byte
	hashes func([]byte) ([]types.Hash, error)
}{
	{kindContents, contentsHashes},
	{kindRun, func(b []byte) ([]types.Hash, error) {
		r, err := decodeRun(b)
		return r.hashes(), err
	}},
}

// openIndex opens the transaction index and adds the blocks that its files (segments) do not cover yet. If a file is
// lost or damaged, it rebuilds the whole index.
func (s *Store) openIndex(dir string, fs vfs.FS) (err error) {
	if s.index, err = txindex.Open(fs, dir); err != nil {
		return err
	}
	next := types.Height(0)
	for _, r := range s.index.Ranges() {
		if r.From > next {
			lost, err := s.hasTransactions(next, r.From)
			if err != nil {
				return err
			}
			if lost {
				return s.rebuildIndex(fmt.Errorf("the segment before height %d is missing", r.From))
			}
		}
		next = max(next, r.To+1)
	}
	if err := s.fillIndex(next); err != nil {
		return err
	}
	return s.addLate()
}

// hasTransactions reports whether the database has a transaction at a height in [from, until), except in late
// blocks.
func (s *Store) hasTransactions(from, until types.Height) (found bool, err error) {
	for _, rows := range transactionRows {
		err := s.scan(heightKey(rows.kind, from), heightKey(rows.kind, until), func(key, value []byte) (bool, error) {
			txs, err := rows.hashes(value)
			if err != nil {
				return false, s.corrupt(key, err)
			}
			late, err := s.hasKey(lateKey(heightOf(key)))
			found = len(txs) > 0 && !late
			return !found, err
		})
		if err != nil || found {
			return found, err
		}
	}
	return false, nil
}

// fillIndex adds the transactions of all blocks, starting with a height.
func (s *Store) fillIndex(from types.Height) error {
	for _, rows := range transactionRows {
		err := s.scan(heightKey(rows.kind, from), after([]byte{rows.kind}), func(key, value []byte) (bool, error) {
			txs, err := rows.hashes(value)
			if err != nil {
				return false, s.corrupt(key, err)
			}
			return true, s.index.Add(heightOf(key), txs)
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// rebuildIndex builds the index again from the database. The caller must keep all other users of the index out.
func (s *Store) rebuildIndex(cause error) error {
	s.log.Warn().Err(cause).Msg("the transaction index is damaged; rebuilding it")
	s.repairs.total.Add(1)
	if err := s.index.Reset(); err != nil {
		return err
	}
	return s.fillIndex(0)
}

// useIndex calls use. If that finds a damaged file of the transaction index, useIndex rebuilds the index and calls use
// again. Other callers wait meanwhile, because an incomplete index would report decided transactions as unknown.
func (s *Store) useIndex(use func() error) error {
	s.indexMu.RLock()
	rebuilds, err := s.rebuilds, s.indexErr
	if err == nil {
		err = use()
	}
	s.indexMu.RUnlock()
	if !errors.Is(err, txindex.ErrDamaged) {
		return err
	}
	s.indexMu.Lock()
	defer s.indexMu.Unlock()
	if rebuilds == s.rebuilds { // otherwise another caller has rebuilt it
		s.rebuilds++
		s.indexErr = s.rebuildIndex(err)
	}
	if s.indexErr != nil {
		return s.indexErr
	}
	return use()
}
