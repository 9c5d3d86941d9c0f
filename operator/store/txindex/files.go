package txindex

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"io/fs"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/cockroachdb/pebble/v2/vfs"
)

const (
	suffix     = ".txs"
	unfinished = ".new"
)

// segmentFiles creates and removes segment files. Newer segments have higher numbers.
type segmentFiles struct {
	fs   vfs.FS
	dir  string
	last uint64
}

func (f *segmentFiles) path(number uint64) string {
	return f.fs.PathJoin(f.dir, fmt.Sprintf("%016x%s", number, suffix))
}

// open loads all segments, oldest first. If one is unreadable, it removes all of them, because the heights that it
// covered are unknown.
func (f *segmentFiles) open() (out []*segment, err error) {
	names, err := f.fs.List(f.dir)
	if err != nil {
		return nil, err
	}
	for _, name := range names {
		name = filepath.Base(name)
		if strings.HasSuffix(name, suffix+unfinished) {
			if err := f.fs.Remove(f.fs.PathJoin(f.dir, name)); err != nil {
				return nil, err
			}
		}
		raw, ours := strings.CutSuffix(name, suffix)
		if number, err := strconv.ParseUint(raw, 16, 64); ours && err == nil {
			out = append(out, &segment{number: number})
		}
	}
	slices.SortFunc(out, func(a, b *segment) int { return cmp.Compare(a.number, b.number) })
	for _, s := range out {
		f.last = s.number
		if s.file, err = f.fs.Open(f.path(s.number)); err == nil {
			err = s.load()
		}
		if err != nil {
			return nil, f.remove(out...)
		}
	}
	return f.unmerged(out)
}

// unmerged removes the segments whose merged segment also exists, which happens after a crash during a merge. A merged
// segment has a higher number than its parts, and covers their heights.
func (f *segmentFiles) unmerged(list []*segment) (out []*segment, err error) {
	for i, s := range list {
		covered := slices.ContainsFunc(list[i+1:], func(o *segment) bool {
			return o.from <= s.from && o.to >= s.to && o.count >= s.count && o.includes(s)
		})
		if !covered {
			out = append(out, s)
		} else if err := f.remove(s); err != nil {
			return nil, err
		}
	}
	return out, nil
}

// includes reports whether all entries of part pass the filter of s. The heights alone do not show that s was merged
// from part, because blocks can be added in any order.
func (s *segment) includes(part *segment) bool {
	for r := part.reader(part.count); ; {
		if err := r.next(); err != nil || !s.filter.has(r.entry.tag) {
			return errors.Is(err, io.EOF)
		}
	}
}

// write creates a durable segment with at most limit entries, which fill must add in sorted order.
func (f *segmentFiles) write(limit int, fill func(add func(entry) error) error) (*segment, error) {
	f.last++
	s := &segment{number: f.last, filter: newFilter(limit)}
	path := f.path(s.number)
	file, err := f.fs.Create(path+unfinished, vfs.WriteCategoryUnspecified)
	if err != nil {
		return nil, err
	}
	out, sum := make([]byte, 0, bufferBytes), uint32(0)
	flush := func() error {
		// Compute the checksum before the write, because a vfs.File may modify the buffer.
		sum = crc32.Update(sum, castagnoli, out)
		_, err := file.Write(out)
		out = out[:0]
		return err
	}
	err = fill(func(e entry) error {
		s.note(e)
		out = binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(out, uint64(e.tag)), uint64(e.height))
		if len(out) < bufferBytes {
			return nil
		}
		return flush()
	})
	if err = errors.Join(err, flush()); err == nil {
		_, err = file.Write(s.footer(sum))
	}
	if err == nil {
		err = file.Sync()
	}
	if err = errors.Join(err, file.Close()); err != nil {
		return nil, err
	}
	return s, f.publish(s)
}

// publish durably renames a finished segment file and opens it. It does not use internal/atomicfile, because it must go
// through vfs.FS, which the store's tests replace to simulate power failures.
func (f *segmentFiles) publish(s *segment) error {
	path := f.path(s.number)
	if err := f.fs.Rename(path+unfinished, path); err != nil {
		return err
	}
	dir, err := f.fs.OpenDir(f.dir)
	if err != nil {
		return err
	}
	if err := errors.Join(dir.Sync(), dir.Close()); err != nil {
		return err
	}
	s.file, err = f.fs.Open(path)
	return err
}

// merge combines several segments into a new one. It returns ErrDamaged if one is damaged, because a new checksum would
// hide that damage permanently.
func (f *segmentFiles) merge(list []*segment) (*segment, error) {
	count, from := 0, make([]*reader, len(list))
	for i, s := range list {
		count, from[i] = count+s.count, s.reader(s.count)
		if err := from[i].next(); err != nil { // A segment is never empty.
			return nil, err
		}
	}
	return f.write(count, func(add func(entry) error) error {
		for len(from) > 0 {
			least := 0
			for i := range from {
				if from[i].entry.compare(from[least].entry) < 0 {
					least = i
				}
			}
			if err := add(from[least].entry); err != nil {
				return err
			}
			if err := from[least].next(); errors.Is(err, io.EOF) {
				from = slices.Delete(from, least, least+1)
			} else if err != nil {
				return err
			}
		}
		return nil
	})
}

// remove closes segments and deletes their files.
func (f *segmentFiles) remove(list ...*segment) error {
	for _, s := range list {
		var err error
		if s.file != nil {
			err = s.file.Close()
		}
		if gone := f.fs.Remove(f.path(s.number)); !errors.Is(gone, fs.ErrNotExist) {
			err = errors.Join(err, gone)
		}
		if err != nil {
			return fmt.Errorf("remove transaction index segment: %w", err)
		}
	}
	return nil
}
