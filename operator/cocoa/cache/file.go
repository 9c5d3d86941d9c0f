package cache

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"
)

// versionFile contains the directory's format version. Version 1 does not create this file, and later versions must
// write it first.
const versionFile = "version"

// checkVersion returns an error if the directory was written in a different format version.
func checkVersion(dir string) error {
	b, err := os.ReadFile(filepath.Join(dir, versionFile))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("read the cache's version: %w", err)
	}
	if v := strings.TrimSpace(string(b)); v != strconv.Itoa(version) {
		return fmt.Errorf(
			"a newer release of this program wrote the cache %s (version %.8q, this one reads %d): start that "+
				"release again, or remove the directory, which is safe because operators have all of its data",
			dir, v, version)
	}
	return nil
}

// A file consists of magic ‖ version u8 ‖ body length u64 ‖ CRC-32C of the body u32 ‖ body.
const (
	magic     = "COCO"
	version   = 1
	headBytes = len(magic) + 1 + 8 + 4
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

var errDamaged = errors.New("damaged file")

// Item is an open cache entry. It is safe for concurrent ReadAt calls, and stays readable if it is evicted.
type Item struct {
	*io.SectionReader // the body

	file *os.File
}

// Close closes the item's file.
func (i *Item) Close() error { return i.file.Close() }

// write writes a temporary file and renames it to path. It does not use internal/atomicfile, because the cache must not
// wait for an fsync on every upload.
func (ca *Cache) write(path string, parts [][]byte) (err error) {
	head := []byte(magic)
	sum, size := uint32(0), uint64(0)
	for _, p := range parts {
		sum, size = crc32.Update(sum, castagnoli, p), size+uint64(len(p))
	}
	head = append(head, version)
	head = binary.BigEndian.AppendUint64(head, size)
	head = binary.BigEndian.AppendUint32(head, sum)

	f, err := os.CreateTemp(ca.dir, "*"+tempSuffix)
	if err != nil {
		return err
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, os.Remove(f.Name()))
		}
	}()
	for _, p := range append([][]byte{head}, parts...) {
		if _, err := f.Write(p); err != nil {
			return errors.Join(err, f.Close())
		}
	}
	if err := f.Close(); err != nil {
		return err
	}
	now := ca.now()
	if err := os.Chtimes(f.Name(), now, now); err != nil { // restores the eviction order after a restart
		return err
	}
	return os.Rename(f.Name(), path)
}

// open opens a file and validates its header. It also verifies the body's checksum, unless checked is true. The error
// wraps errDamaged if the file is corrupt.
func open(path string, checked bool) (item *Item, err error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, f.Close())
		}
	}()
	info, err := f.Stat()
	if err != nil {
		return nil, err
	}
	head := make([]byte, headBytes)
	if _, err := io.ReadFull(f, head); err != nil {
		return nil, fmt.Errorf("%w: %w", errDamaged, err)
	}
	size, sum := binary.BigEndian.Uint64(head[len(magic)+1:]), binary.BigEndian.Uint32(head[headBytes-4:])
	if string(head[:len(magic)]) != magic || head[len(magic)] != version ||
		uint64(info.Size()-int64(headBytes)) != size {
		return nil, fmt.Errorf("%w: header %x in a file of %d bytes", errDamaged, head, info.Size())
	}
	item = &Item{io.NewSectionReader(f, int64(headBytes), int64(size)), f}
	if checked {
		return item, nil
	}
	check := crc32.New(castagnoli)
	if _, err := io.Copy(check, io.NewSectionReader(f, int64(headBytes), int64(size))); err != nil {
		return nil, err
	}
	if check.Sum32() != sum {
		return nil, fmt.Errorf("%w: checksum mismatch", errDamaged)
	}
	return item, nil
}
