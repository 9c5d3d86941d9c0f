package store

import (
	"errors"
	"fmt"
	"slices"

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
	row, err := s.get(key)
	if errors.Is(err, ErrNotFound) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	value, err := s.value(key, row)
	if errors.Is(err, errDamaged) {
		return nil, s.dropDamaged(key, row, err)
	}
	return value, err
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
func (s *Store) repairBulk(files []uint64) error {
	first := uint64(0)
	if len(files) > 0 {
		first = files[len(files)-1]
	}
	b := s.db.NewBatch()
	err := s.scan(bulkKey(first, nil), bulkKey(linkedFile, nil), func(key, _ []byte) (bool, error) {
		file, of := splitBulkKey(key)
		if s.bulk.last < file {
			s.bulk.last = file // A row refers to a file that a crash has lost, so do not reuse its number.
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

// sweep removes the oldest files, up to the first one that a row still refers to. Payloads are pruned in roughly the
// order in which they were written, so one that is still needed only delays a few files.
func (s *Store) sweep() error {
	written, err := s.bulk.files()
	if err != nil {
		return err
	}
	linked, err := s.links.files()
	if err != nil {
		return err
	}
	s.use.Lock() // Wait for writers that have written a value but not yet its row.
	defer s.use.Unlock()
	newest := s.bulk.newest()
	written = slices.DeleteFunc(written, func(file uint64) bool { return file == newest })
	return errors.Join(s.sweepFiles(written, s.bulk.remove), s.sweepFiles(linked, s.links.remove))
}

// sweepFiles removes the unreferenced files at the start of the list.
func (s *Store) sweepFiles(files []uint64, remove func(uint64) error) error {
	gone := s.db.NewBatch()
	for i, file := range files {
		used, err := s.isReferenced(file)
		if err != nil {
			return err
		}
		if used {
			files = files[:i]
			break
		}
		if err := gone.DeleteRange(bulkKey(file, nil), bulkKey(file+1, nil), nil); err != nil {
			return err
		}
	}
	if len(files) == 0 {
		return nil
	}
	// Sync the deletions first, so that a crash cannot restore rows whose files are gone.
	err := gone.Commit(pebble.Sync)
	for _, file := range files {
		if err == nil {
			err = remove(file)
		}
	}
	return err
}

// isReferenced reports whether any row still refers to this file.
func (s *Store) isReferenced(file uint64) (used bool, err error) {
	err = s.scan(bulkKey(file, nil), bulkKey(file+1, nil), func(key, _ []byte) (bool, error) {
		_, of := splitBulkKey(key)
		row, err := s.get(of)
		if errors.Is(err, ErrNotFound) {
			return true, nil
		}
		if err != nil {
			return false, err
		}
		used = hasBytesIn(row, file)
		return !used, nil
	})
	return used, err
}

// hasBytesIn reports whether any part of a row's value is in the given file.
func hasBytesIn(row []byte, file uint64) bool {
	if isLinked(row) {
		r, err := decodeLinked(row)
		return err == nil && slices.ContainsFunc(r.parts, func(p linkedPart) bool { return p.file == file })
	}
	p, err := decodePosition(row)
	return err == nil && p.file == file
}
