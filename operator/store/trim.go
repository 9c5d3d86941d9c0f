package store

import (
	"bytes"
	"context"
	"errors"
	"fmt"

	"github.com/cockroachdb/pebble/v2"

	"github.com/espresso-avs/espresso/core/types"
)

// One step of Trim ends after this many payloads, or after it has read this many bytes.
const (
	trimPayloads = 256
	trimBytes    = 32 << 20
)

// metaTrimmed holds the last kindUse key that Trim has processed. Earlier releases ignore it.
var metaTrimmed = metaKey("trimmed")

// Keep is what a node needs of a payload until the end of the retention period.
type Keep uint8

const (
	// KeepPayload retains the whole payload.
	KeepPayload Keep = iota
	// KeepShare deletes the whole payload, but only if an intact share of it is stored.
	KeepShare
	// KeepNothing deletes the whole payload even without a share, because the node was not in the epoch's committee.
	KeepNothing
)

// TrimPolicy tells Trim which payloads to delete.
type TrimPolicy struct {
	// Height and TimestampMs limit Trim to the decided blocks that exceed neither. Height must be decided.
	Height      types.Height
	TimestampMs uint64
	// Reduce returns what to keep of a payload. It may use the store, for example to add a missing share.
	Reduce func(ctx context.Context, e types.Epoch, commitment types.Hash) (Keep, error)
}

// Trim deletes the whole payloads of old blocks, and of proposals of the same age that were never decided. Shares,
// and the payloads that the policy keeps, stay until they are pruned. Trim moves them into files of their own, and then
// removes the files that they shared with deleted payloads, including the links to batch files.
//
// A share is durable before its payload is deleted, so Trim can be interrupted at any point, also by a power failure.
// It continues where it stopped.
func (s *Store) Trim(ctx context.Context, p TrimPolicy) error {
	for more := true; more; {
		var err error
		if more, err = s.trimStep(ctx, &p); err == nil {
			err = s.sweep()
		}
		if err != nil {
			return fmt.Errorf("reduce old payloads to shares: %w", err)
		}
	}
	return nil
}

// trimChange replaces or deletes one row, provided that it has not changed since it was read.
type trimChange struct {
	key, old []byte
	to       *position // The value's new position, or nil to leave the row as it is.
	drop     bool
}

// trimWork holds the changes of one step of Trim, which are committed together.
type trimWork struct {
	changes []trimChange
	bytes   int
	last    []byte // The last kindUse key that the changes cover.
}

// trimStep processes the next payloads, and reports whether more may be due.
func (s *Store) trimStep(ctx context.Context, p *TrimPolicy) (more bool, err error) {
	s.trimMu.Lock()
	defer s.trimMu.Unlock()
	from, err := s.get(metaTrimmed)
	if errors.Is(err, ErrNotFound) {
		from = []byte{kindUse}
	} else if err != nil {
		return false, err
	}
	from, to := append(from, 0), heightKey(kindUse, p.Height+1)
	if bytes.Compare(from, to) >= 0 {
		return false, nil
	}
	s.use.Lock() // Wait for writers that have chosen one of these heights but not yet written their row.
	keys, err := s.keys(from, to, trimPayloads)
	s.use.Unlock()
	if err != nil {
		return false, err
	}
	var work trimWork
	for _, key := range keys {
		if more, err = s.trimUse(ctx, p, key, &work); err != nil {
			return false, err
		}
		if !more || work.bytes >= trimBytes {
			break
		}
	}
	if work.last == nil {
		return false, nil
	}
	return more && (len(keys) == trimPayloads || work.bytes >= trimBytes), s.commitTrim(&work)
}

// trimUse adds the changes for the payload that a kindUse key names. It returns false if that is too recent.
func (s *Store) trimUse(ctx context.Context, p *TrimPolicy, key []byte, work *trimWork) (bool, error) {
	if err := ctx.Err(); err != nil {
		return false, err
	}
	r := types.NewReader(key[1:])
	h, e, commitment := types.Height(r.U64()), types.Epoch(r.U64()), r.Hash()
	if err := r.Finish(); err != nil {
		return false, s.corrupt(key, err)
	}
	b, err := s.BlockAt(h)
	if err != nil && !errors.Is(err, ErrNotFound) {
		return false, err
	}
	if b != nil && b.Header.TimestampMs > p.TimestampMs {
		return false, nil
	}
	work.last = key
	if b == nil || b.Slot.Epoch != e || b.Header.Payload != commitment {
		// The payload only arrived at this height. If a later block has it, it is processed with that block.
		if later, err := s.usedFrom(e, commitment, h+1); err != nil || later {
			return true, err
		}
	}
	keep, err := p.Reduce(ctx, e, commitment)
	if err != nil {
		return false, err
	}
	return true, s.trimPayload(e, commitment, keep, work)
}

// trimPayload adds the changes that leave only the data to keep of one payload.
func (s *Store) trimPayload(e types.Epoch, commitment types.Hash, keep Keep, work *trimWork) error {
	hasShare, err := s.retain(dataKey(kindShare, e, commitment), work)
	if err != nil {
		return err
	}
	// The record of a badly encoded payload stays, because it has no bytes and marks the payload as empty.
	bad, err := s.retain(dataKey(kindBadEncoding, e, commitment), work)
	if err != nil {
		return err
	}
	key := dataKey(kindPayload, e, commitment)
	if bad || keep == KeepPayload || keep == KeepShare && !hasShare {
		_, err := s.retain(key, work)
		return err
	}
	row, err := s.get(key)
	if errors.Is(err, ErrNotFound) {
		return nil
	}
	work.changes, work.bytes = append(work.changes, trimChange{key: key, old: row, drop: true}), work.bytes+len(row)
	return err
}

// retain reports whether a key has an intact value. If that is in a file that may also hold deleted payloads, retain
// copies it to the series of kept files.
func (s *Store) retain(key []byte, work *trimWork) (bool, error) {
	row, err := s.get(key)
	if errors.Is(err, ErrNotFound) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	value, err := s.value(key, row)
	if errors.Is(err, errDamaged) {
		return false, s.dropDamaged(key, row, err)
	}
	if err != nil {
		return false, err
	}
	change := trimChange{key: key, old: row}
	if at, err := decodePosition(row); isLinked(row) || err == nil && at.file < keptFile {
		if at, err = s.kept.put([][]byte{value}); err != nil {
			return false, err
		}
		change.to = &at
	}
	work.changes, work.bytes = append(work.changes, change), work.bytes+len(value)
	return true, nil
}

// commitTrim writes the changes and the progress atomically. If a row has changed meanwhile, for example because its
// value was found damaged, it writes nothing, and the next step starts at the same payload.
func (s *Store) commitTrim(work *trimWork) error {
	// Values must be durable before the rows that refer to them. A share that is in the database itself needs no sync,
	// because it precedes the deletion of its payload in the log.
	if err := s.kept.sync(); err != nil {
		return err
	}
	s.use.Lock()
	defer s.use.Unlock()
	b := s.db.NewBatch()
	for _, c := range work.changes {
		current, err := s.get(c.key)
		switch {
		case errors.Is(err, ErrNotFound), err == nil && !bytes.Equal(current, c.old):
			return b.Close()
		case err != nil:
		case c.drop:
			err = b.Delete(c.key, nil)
		case c.to != nil:
			err = errors.Join(b.Set(c.key, c.to.encode(), nil), b.Set(bulkKey(c.to.file, c.key), nil, nil))
		}
		if err != nil {
			return err
		}
	}
	if err := errors.Join(b.Set(metaTrimmed, work.last, nil), commit(b, pebble.NoSync)); err != nil {
		return err
	}
	s.trimmed.Store(uint64(heightOf(work.last)))
	return nil
}

// TrimmedHeight returns the last height whose whole payload Trim may have deleted, or 0.
func (s *Store) TrimmedHeight() (types.Height, error) {
	key, err := s.get(metaTrimmed)
	if errors.Is(err, ErrNotFound) || err == nil && len(key) == 0 {
		return 0, nil
	} else if err != nil {
		return 0, err
	}
	return types.Height(types.NewReader(key[1:]).U64()), nil
}

// ResetTrim records that the payloads that Trim has deleted are stored again. The next Trim starts with the oldest one.
func (s *Store) ResetTrim() error {
	s.trimMu.Lock()
	defer s.trimMu.Unlock()
	if err := s.Sync(); err != nil {
		return err
	}
	return s.db.Delete(metaTrimmed, pebble.Sync)
}

// HasPayload reports whether a whole payload is stored, without reading it.
func (s *Store) HasPayload(e types.Epoch, commitment types.Hash) (bool, error) {
	return s.hasKey(dataKey(kindPayload, e, commitment))
}
