package store

import (
	"fmt"

	"github.com/cockroachdb/pebble/v2"

	"github.com/espresso-avs/espresso/core/types"
)

// PutTable keeps the stake table of an epoch, as its reader encodes it. Durable: when the last block of an epoch is
// decided, the node must know who is next.
func (s *Store) PutTable(e types.Epoch, table []byte) error {
	if len(table) > maxTable {
		return fmt.Errorf("store table of epoch %d: %d bytes, limit %d", e, len(table), maxTable)
	}
	if err := s.db.Set(epochKey(kindTable, e), encodeData(table), pebble.Sync); err != nil {
		return fmt.Errorf("store table of epoch %d: %w", e, err)
	}
	return nil
}

// Table is the stake table of an epoch as PutTable got it, or ErrNotFound.
func (s *Store) Table(e types.Epoch) ([]byte, error) {
	key := epochKey(kindTable, e)
	b, err := s.get(key)
	if err != nil {
		return nil, err
	}
	table, err := opaque(b, maxTable)
	if err != nil {
		return nil, s.corrupt(key, err)
	}
	return table, nil
}

// PutHandOver keeps the hand-over into an epoch: operators that come back after it are served it for as long as the
// chain lives (Rule R12). Durable.
func (s *Store) PutHandOver(m *types.HandOverMsg) error {
	if err := s.db.Set(epochKey(kindHandOver, m.Into), encodeData(types.EncodeHandOver(m)), pebble.Sync); err != nil {
		return fmt.Errorf("store hand-over into epoch %d: %w", m.Into, err)
	}
	return nil
}

// HandOver is the hand-over into an epoch, or ErrNotFound. It was verified before it was put, by whoever put it.
func (s *Store) HandOver(into types.Epoch) (*types.HandOverMsg, error) {
	key := epochKey(kindHandOver, into)
	b, err := s.get(key)
	if err != nil {
		return nil, err
	}
	frame, err := opaque(b, types.MaxMessage)
	if err != nil {
		return nil, s.corrupt(key, err)
	}
	m, err := types.DecodeHandOver(frame)
	if err != nil {
		return nil, s.corrupt(key, err)
	}
	if m.Into != into {
		return nil, s.corrupt(key, fmt.Errorf("hand-over into epoch %d", m.Into))
	}
	return m, nil
}
