package store

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2"

	"github.com/espresso-avs/espresso/core/types"
)

// repairPrefix starts the rows that list payloads with damaged data. An epoch and a commitment follow it. Earlier
// releases ignore these rows.
var repairPrefix = metaKey("repair/")

// repairKey returns the key of the row that queues a payload for repair, given the key of its damaged share, bytes or
// proof.
func repairKey(data []byte) []byte { return append(bytes.Clone(repairPrefix), data[1:]...) }

// repairQueue is the in-memory summary of the database rows that list damaged payloads.
type repairQueue struct {
	waiting atomic.Int64  // the number of rows; changed only while Store.use is held for writing
	total   atomic.Int64  // payloads and indexes found damaged since Open
	found   chan struct{} // signaled when a row is added
}

// Repair identifies a payload whose share, bytes or proof were dropped because their file is damaged.
type Repair struct {
	Epoch      types.Epoch
	Commitment types.Hash
	// Block is the newest decided block with this payload. It is nil if the payload is undecided or was pruned.
	Block *types.Block
}

// markDamaged deletes the row of a damaged value and queues its payload for repair.
func markDamaged(b *pebble.Batch, key []byte) error {
	err := errors.Join(b.Delete(key, nil), b.Set(repairKey(key), nil, nil))
	if key[0] == kindBadEncoding { // the proof is only fetched together with the payload record
		err = errors.Join(err, b.Delete(append([]byte{kindPayload}, key[1:]...), nil))
	}
	return err
}

// dropDamaged treats a value as missing from now on. It does nothing if the row has changed since it was read, because
// the value was then pruned or written again.
func (s *Store) dropDamaged(key, row []byte, cause error) error {
	s.use.Lock()
	defer s.use.Unlock()
	current, err := s.get(key)
	if errors.Is(err, ErrNotFound) || err == nil && !bytes.Equal(current, row) {
		return nil
	}
	if err != nil {
		return err
	}
	s.links.forget()
	if p, err := decodePosition(row); err == nil {
		if err := errors.Join(s.bulk.retire(p.file), s.kept.retire(p.file)); err != nil {
			return err
		}
	}
	queued, err := s.has(repairKey(key))
	if err != nil {
		return err
	}
	b := s.db.NewBatch()
	if err := errors.Join(markDamaged(b, key), commit(b, pebble.NoSync)); err != nil {
		return fmt.Errorf("drop a damaged value: %w", err)
	}
	if queued {
		return nil
	}
	s.log.Warn().Err(cause).Hex("payload", key[1+8:]).Msg("stored data is damaged; fetching it again from peers")
	s.repairs.total.Add(1)
	s.repairs.noteQueued()
	return nil
}

func (q *repairQueue) noteQueued() {
	q.waiting.Add(1)
	select {
	case q.found <- struct{}{}:
	default:
	}
}

// QueueRepair queues a payload for repair whose share is missing, although nothing was damaged.
func (s *Store) QueueRepair(e types.Epoch, commitment types.Hash) error {
	s.use.Lock()
	defer s.use.Unlock()
	key := repairKey(dataKey(kindShare, e, commitment))
	if queued, err := s.has(key); err != nil || queued {
		return err
	}
	if err := s.db.Set(key, nil, pebble.NoSync); err != nil {
		return fmt.Errorf("queue payload %s for repair: %w", commitment, err)
	}
	s.repairs.noteQueued()
	return nil
}

func (s *Store) has(key []byte) (bool, error) {
	_, err := s.get(key)
	if errors.Is(err, ErrNotFound) {
		return false, nil
	}
	return err == nil, err
}

// countRepairs counts the payloads that are queued for repair when the store is opened.
func (s *Store) countRepairs() error {
	return s.scan(repairPrefix, after(repairPrefix), func(_, _ []byte) (bool, error) {
		s.repairs.waiting.Add(1)
		return true, nil
	})
}

// RepairNeeded is signaled when a payload is queued for repair. It must have only one receiver.
func (s *Store) RepairNeeded() <-chan struct{} { return s.repairs.found }

// NeedsRepair reports whether a payload is queued for repair.
func (s *Store) NeedsRepair(e types.Epoch, commitment types.Hash) (bool, error) {
	return s.has(repairKey(dataKey(kindPayload, e, commitment)))
}

// NextRepair returns the queued payload that follows previous, or the first one if previous is nil. It returns nil
// after the last one. The caller fetches and stores the payload, and then calls FinishRepair.
func (s *Store) NextRepair(previous *Repair) (*Repair, error) {
	if s.repairs.waiting.Load() == 0 {
		return nil, nil
	}
	from := repairPrefix
	if previous != nil {
		from = append(repairKey(dataKey(kindPayload, previous.Epoch, previous.Commitment)), 0)
	}
	keys, err := s.keys(from, after(repairPrefix), 1)
	if err != nil || len(keys) == 0 {
		return nil, err
	}
	in := types.NewReader(keys[0][len(repairPrefix):])
	r := &Repair{Epoch: types.Epoch(in.U64()), Commitment: in.Hash()}
	if err := in.Finish(); err != nil {
		return nil, s.corrupt(keys[0], err)
	}
	r.Block, err = s.DecidedWith(r.Epoch, r.Commitment)
	return r, err
}

// DecidedWith returns the last decided block that has a payload, or nil if there is none or its data was pruned.
func (s *Store) DecidedWith(e types.Epoch, commitment types.Hash) (last *types.Block, err error) {
	users := dataKey(kindUser, e, commitment)
	err = s.scan(users, after(users), func(key, _ []byte) (bool, error) {
		b, err := s.BlockAt(types.Height(binary.BigEndian.Uint64(key[len(users):])))
		if errors.Is(err, ErrNotFound) {
			return true, nil
		}
		if err == nil && b.Slot.Epoch == e && b.Header.Payload == commitment {
			last = b
		}
		return true, err
	})
	return last, err
}

// FinishRepair removes a payload from the queue, because it was stored again or is no longer needed.
func (s *Store) FinishRepair(r *Repair) error {
	if err := s.Sync(); err != nil { // the new data must be durable first
		return err
	}
	s.use.Lock()
	defer s.use.Unlock()
	key := repairKey(dataKey(kindPayload, r.Epoch, r.Commitment))
	if queued, err := s.has(key); err != nil || !queued {
		return err
	}
	if err := s.db.Delete(key, pebble.NoSync); err != nil {
		return fmt.Errorf("finish the repair of payload %s: %w", r.Commitment, err)
	}
	if s.repairs.waiting.Add(-1) == 0 {
		s.log.Info().Msg("all damaged payloads are repaired or no longer needed")
	}
	return nil
}
