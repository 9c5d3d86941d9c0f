package store

import (
	"github.com/cockroachdb/pebble/v2"

	"github.com/espresso-avs/espresso/core/types"
)

// PutShare durably stores this node's shares of a payload, as a vote requires (docs/internals/protocol.md, section 6).
func (s *Store) PutShare(e types.Epoch, commitment types.Hash, share []byte) error {
	return s.putData(kindShare, e, commitment, pebble.Sync, share)
}

// Share returns this node's shares of a payload, or nil if there are none.
func (s *Store) Share(e types.Epoch, commitment types.Hash) ([]byte, error) {
	return s.data(kindShare, e, commitment)
}

// PutPayload durably stores a full payload, which is the concatenation of the given parts.
func (s *Store) PutPayload(e types.Epoch, commitment types.Hash, record ...[]byte) error {
	return s.putData(kindPayload, e, commitment, pebble.Sync, record...)
}

// Payload returns a full payload, or nil if it is not stored.
func (s *Store) Payload(e types.Epoch, commitment types.Hash) ([]byte, error) {
	return s.data(kindPayload, e, commitment)
}

// HasData reports whether a full payload or this node's shares of it are stored, without reading them.
func (s *Store) HasData(e types.Epoch, commitment types.Hash) (bool, error) {
	if found, err := s.hasKey(dataKey(kindShare, e, commitment)); found || err != nil {
		return found, err
	}
	return s.HasPayload(e, commitment)
}
