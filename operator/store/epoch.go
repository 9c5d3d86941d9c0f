package store

import (
	"fmt"

	"github.com/cockroachdb/pebble/v2"

	"github.com/espresso-avs/espresso/core/types"
)

// PutTable durably stores the encoded stake table of an epoch. It must be durable because the node needs the next
// committee as soon as the current epoch ends.
func (s *Store) PutTable(e types.Epoch, table []byte) error {
	if len(table) > maxTable {
		return fmt.Errorf("store table of epoch %d: %d bytes, limit %d", e, len(table), maxTable)
	}
	if err := s.db.Set(epochKey(kindTable, e), encodeData(table), pebble.Sync); err != nil {
		return fmt.Errorf("store table of epoch %d: %w", e, err)
	}
	return nil
}

// Table returns the bytes that PutTable stored for an epoch, or ErrNotFound.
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

// PutHandOver durably stores a handover, the proof that an epoch's last block is final, which starts the next epoch.
// Handovers are never pruned, because nodes that catch up need them (rule R12 in docs/internals/protocol.md).
func (s *Store) PutHandOver(m *types.HandOverMsg) error {
	if err := s.db.Set(epochKey(kindHandOver, m.Into), encodeData(types.EncodeHandOver(m)), pebble.Sync); err != nil {
		return fmt.Errorf("store hand-over into epoch %d: %w", m.Into, err)
	}
	return nil
}

// HandOver returns the proof that the last block before the given epoch is final, or ErrNotFound. It does not verify
// the certificates again.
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
