package store

import (
	"errors"
	"fmt"

	"github.com/cockroachdb/pebble/v2"

	"github.com/espresso-avs/espresso/core/types"
)

// WantSoundness records that this node found a payload to be correctly erasure-coded, and still needs the certificate
// that confirms it. The record becomes durable with the next durable write.
func (s *Store) WantSoundness(a types.Availability) error {
	if err := s.db.Set(dataKey(kindWanted, a.Epoch, a.Payload), nil, pebble.NoSync); err != nil {
		return fmt.Errorf("mark payload %s as sound: %w", a.Payload, err)
	}
	return nil
}

// WantedSoundness returns up to limit payloads that still need a certificate of correct encoding, ordered by epoch and
// commitment. The list starts after last.
func (s *Store) WantedSoundness(last types.Availability, limit int) ([]types.Availability, error) {
	keys, err := s.keys(after(dataKey(kindWanted, last.Epoch, last.Payload)), after([]byte{kindWanted}), limit)
	if err != nil {
		return nil, fmt.Errorf("list wanted soundness certificates: %w", err)
	}
	var out []types.Availability
	for _, key := range keys {
		r := types.NewReader(key[1:])
		out = append(out, types.Availability{Epoch: types.Epoch(r.U64()), Payload: r.Hash()})
		if err := r.Finish(); err != nil {
			return nil, s.corrupt(key, err)
		}
	}
	return out, nil
}

// PutSoundness stores the certificate that a payload is correctly erasure-coded (docs/internals/tiramisu.md), and
// removes the payload from the list of those that need one.
func (s *Store) PutSoundness(c *types.AvailabilityCert) error {
	b := s.db.NewBatch()
	err := errors.Join(
		b.Set(dataKey(kindSoundness, c.Epoch, c.Payload), encodeSoundness(c), nil),
		b.Delete(dataKey(kindWanted, c.Epoch, c.Payload), nil),
	)
	if err == nil {
		err = commit(b, pebble.NoSync)
	}
	if err != nil {
		return fmt.Errorf("store soundness certificate of %s: %w", c.Payload, err)
	}
	return nil
}

// Soundness returns the certificate that a payload is correctly erasure-coded, or nil if there is none yet.
func (s *Store) Soundness(e types.Epoch, commitment types.Hash) (*types.AvailabilityCert, error) {
	key := dataKey(kindSoundness, e, commitment)
	b, err := s.get(key)
	if errors.Is(err, ErrNotFound) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	c, err := decodeSoundness(b)
	if err != nil {
		return nil, s.corrupt(key, err)
	}
	if c.Epoch != e || c.Payload != commitment {
		return nil, s.corrupt(key, fmt.Errorf("certificate of %s", c.Payload))
	}
	return c, nil
}

// PutBadEncoding stores the proof that a payload is badly encoded, so that it can be served.
func (s *Store) PutBadEncoding(e types.Epoch, commitment types.Hash, proof []byte) error {
	return s.putData(kindBadEncoding, e, commitment, pebble.NoSync, proof)
}

// BadEncoding returns the proof that a payload is badly encoded, or nil if there is none.
func (s *Store) BadEncoding(e types.Epoch, commitment types.Hash) ([]byte, error) {
	return s.data(kindBadEncoding, e, commitment)
}
