package store

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/cockroachdb/pebble/v2"

	"github.com/espresso-avs/espresso/core/types"
)

// HeightOfPayload returns the first decided height whose payload has this commitment. It returns ErrNotFound for an
// unknown or pruned payload.
//
// The references to payloads are keyed by epoch, so it performs one seek for each epoch that has data.
func (s *Store) HeightOfPayload(commitment types.Hash) (types.Height, error) {
	if empty, err := s.carries(0, commitment); empty || err != nil {
		return 0, err // The empty payload is not indexed, and first appears in the genesis block.
	}
	from := []byte{kindUser}
	it, err := s.db.NewIter(&pebble.IterOptions{LowerBound: from, UpperBound: after(from)})
	if err != nil {
		return 0, s.readError(from, err)
	}
	h, found, err := s.firstCarrier(it, commitment)
	if err := errors.Join(err, it.Error(), it.Close()); err != nil {
		return 0, fmt.Errorf("look up payload %s: %w", commitment, err)
	}
	if !found {
		return 0, fmt.Errorf("payload %s: %w", commitment, ErrNotFound)
	}
	return h, nil
}

func (s *Store) firstCarrier(it *pebble.Iterator, commitment types.Hash) (types.Height, bool, error) {
	epoch := types.Epoch(0)
	for ok := it.SeekGE(dataKey(kindUser, epoch, commitment)); ok; {
		key := it.Key()
		if !bytes.HasPrefix(key, dataKey(kindUser, epoch, commitment)) {
			next := types.Epoch(binary.BigEndian.Uint64(key[1:]))
			epoch = max(next, epoch+1)
			ok = it.SeekGE(dataKey(kindUser, epoch, commitment))
			continue
		}
		h := types.Height(binary.BigEndian.Uint64(key[len(key)-8:]))
		carries, err := s.carries(h, commitment)
		if err != nil || carries {
			return h, carries, err
		}
		ok = it.Next()
	}
	return 0, false, nil
}

// carries reports whether the decided block at height h has this payload. The rows that link payloads to heights do not
// show that, because a payload is also linked to a provisional height before its block is decided.
func (s *Store) carries(h types.Height, commitment types.Hash) (bool, error) {
	b, err := s.BlockAt(h)
	if errors.Is(err, ErrNotFound) {
		return false, nil
	}
	return err == nil && b.Header.Payload == commitment, err
}
