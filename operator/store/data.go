package store

import (
	"errors"
	"fmt"

	"github.com/cockroachdb/pebble/v2"

	"github.com/espresso-avs/espresso/core/types"
)

// inline is the size of the largest share or payload that is stored in the database itself.
const inline = 64 << 10

// positionVersion is the first byte of a database row that only holds the position of a large value in a separate file.
// A row that holds its value starts with recordVersion.
const positionVersion = 2

// putData stores a share, payload or proof. Small values go into the database, and large ones into a bulk file.
func (s *Store) putData(kind byte, e types.Epoch, commitment types.Hash, sync *pebble.WriteOptions,
	parts ...[]byte) error {
	size := 0
	for _, part := range parts {
		size += len(part)
	}
	if size > maxData {
		return fmt.Errorf("store data of %s: %d bytes, limit %d", commitment, size, maxData)
	}
	if size > inline { // A lost copy must be dropped first, because setBulk does not replace it.
		if _, err := s.hasIntact(kind, e, commitment); err != nil {
			return fmt.Errorf("store data of %s: %w", commitment, err)
		}
	}
	s.use.RLock()
	defer s.use.RUnlock()
	b, set := s.db.NewBatch(), setInline
	if size > inline {
		s.bulkMu.Lock()
		defer s.bulkMu.Unlock()
		set = s.setBulk
	}
	err := errors.Join(set(b, dataKey(kind, e, commitment), size, parts), setUser(b, s.nextHeight(), e, commitment))
	if err == nil && sync == pebble.Sync {
		err = s.bulk.sync() // The value must be durable before the row that refers to it.
	}
	if err == nil {
		err = commit(b, sync)
	}
	if err != nil {
		return fmt.Errorf("store data of %s: %w", commitment, err)
	}
	return nil
}

// nextHeight returns the height above the tip. A new share or payload is provisionally assigned to that height, so that
// it is eventually pruned even if its block is never decided.
func (s *Store) nextHeight() types.Height {
	if t := s.tip.Load(); t != nil {
		return t.Height + 1
	}
	return 0
}

// setUser records that height h uses the shares and the payload with this commitment, so that they are kept until h is
// pruned.
func setUser(b *pebble.Batch, h types.Height, e types.Epoch, commitment types.Hash) error {
	return errors.Join(b.Set(useKey(h, e, commitment), nil, nil), b.Set(userKey(e, commitment, h), nil, nil))
}

func setInline(b *pebble.Batch, key []byte, size int, parts [][]byte) error {
	op := b.SetDeferred(len(key), 1+size)
	copy(op.Key, key)
	op.Value[0] = recordVersion
	at := op.Value[1:]
	for _, part := range parts {
		at = at[copy(at, part):]
	}
	return op.Finish()
}

// setBulk writes a large value to a bulk file, and adds the rows that refer to it. It skips a value that is already
// stored, which has the same commitment and thus the same bytes. Rewriting it would replace a durable copy with one
// that a crash could lose. The caller must hold bulkMu.
func (s *Store) setBulk(b *pebble.Batch, key []byte, _ int, parts [][]byte) error {
	old, err := s.get(key)
	if err == nil && (isBulk(old) || isLinked(old)) {
		return nil
	}
	if err != nil && !errors.Is(err, ErrNotFound) {
		return err
	}
	p, err := s.bulk.put(parts)
	if err != nil {
		return err
	}
	return errors.Join(b.Set(key, p.encode(), nil), b.Set(bulkKey(p.file, key), nil, nil))
}

// data reads a share, a payload or a proof. It returns nil if there is none. A value whose file is damaged counts as
// missing: it is dropped and queued for repair.
func (s *Store) data(kind byte, e types.Epoch, commitment types.Hash) ([]byte, error) {
	key := dataKey(kind, e, commitment)
	for {
		row, err := s.get(key)
		if errors.Is(err, ErrNotFound) {
			return nil, nil
		}
		if err != nil {
			return nil, err
		}
		value, err := s.value(key, row)
		if !errors.Is(err, errDamaged) {
			return value, err
		}
		// Read the row again afterward. It stays if Trim has just moved the value and its old file was removed.
		if err := s.dropDamaged(key, row, err); err != nil {
			return nil, err
		}
	}
}

// value returns the bytes that a row holds or refers to. It returns errDamaged if their file is lost or damaged.
func (s *Store) value(key, row []byte) (b []byte, err error) {
	switch {
	case isBulk(row):
		b, err = s.bulkValue(row)
	case isLinked(row):
		b, err = s.linkedValue(row)
	default:
		if b, err = opaque(row, maxData); err != nil {
			return nil, s.corrupt(key, err)
		}
	}
	switch {
	case err == nil || errors.Is(err, errDamaged):
		return b, err
	case errors.Is(err, types.ErrMalformed):
		return nil, s.corrupt(key, err)
	case isUnreadable(err):
		return nil, fmt.Errorf("%w: %w", errDamaged, err)
	default:
		return nil, fmt.Errorf("read record %q %x: %w", key[:1], key[1:], err)
	}
}

func isBulk(row []byte) bool { return len(row) > 0 && row[0] == positionVersion }

func isLinked(row []byte) bool { return len(row) > 0 && row[0] == linkedVersion }

func (s *Store) bulkValue(row []byte) ([]byte, error) {
	p, err := decodePosition(row)
	if err != nil {
		return nil, err
	}
	return s.bulk.get(p)
}

// deleteData deletes all rows about a payload. Its files are removed later by sweep.
func deleteData(b *pebble.Batch, e types.Epoch, commitment types.Hash) error {
	var err error
	for _, kind := range []byte{kindShare, kindPayload, kindBadEncoding, kindSoundness, kindWanted} {
		err = errors.Join(err, b.Delete(dataKey(kind, e, commitment), nil))
	}
	return err
}

// repairBulk verifies the newest file of large shares and payloads, and drops the damaged ones. After a power loss, a
// database row can be durable although the end of the file is not. The node has signed nothing for such a value. The
// values are also queued for repair, because the cause can be a failing disk instead.
func (s *Store) repairBulk(series *bulk, files []uint64) error {
	first := series.base
	if len(files) > 0 {
		first = files[len(files)-1]
	}
	b := s.db.NewBatch()
	err := s.scan(bulkKey(first, nil), bulkKey(series.base+keptFile, nil), func(key, _ []byte) (bool, error) {
		file, of := splitBulkKey(key)
		if series.last < file {
			series.last = file // A row refers to a file that a crash has lost, so do not reuse its number.
		}
		row, err := s.get(of)
		if errors.Is(err, ErrNotFound) || err == nil && !isBulk(row) {
			return true, nil
		}
		if err != nil {
			return false, err
		}
		if _, err = s.value(of, row); !errors.Is(err, errDamaged) {
			return err == nil, err
		}
		err = markDamaged(b, of)
		if of[0] == kindShare { // Drop the payload along with a damaged share, because it was written after the share.
			err = errors.Join(err, b.Delete(append([]byte{kindPayload}, of[1:]...), nil))
		}
		return true, err
	})
	if err != nil {
		return fmt.Errorf("verify the newest payload file: %w", err)
	}
	return b.Commit(pebble.Sync)
}
