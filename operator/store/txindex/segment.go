package txindex

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"math/bits"
	"slices"
	"sync"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/espresso-avs/espresso/core/types"
)

// A segment file holds sorted entries of the form tag u64 ‖ height u64, followed by a footer: version u64 ‖ first
// height u64 ‖ last height u64 ‖ CRC-32C of all preceding bytes, as u32.
const (
	version     = 1
	entryBytes  = 16
	footerBytes = 3*8 + 4
	pageEntries = 256      // The entries in one page. The first tag of each page is kept in memory.
	bufferBytes = 64 << 10 // The buffer size for reading or writing a whole file.
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// ErrDamaged means that a segment does not contain what was written. The caller must Reset the index and add all blocks
// again.
var ErrDamaged = errors.New("a segment of the transaction index is damaged")

// segment is an immutable file of sorted entries.
type segment struct {
	number   uint64
	file     vfs.File
	count    int
	from, to types.Height
	pages    []tag    // The first tag of each page.
	sums     []uint64 // the checksum of each page, to detect damage that occurs while the file is open
	filter   filter
}

func (e entry) compare(o entry) int {
	if c := cmp.Compare(e.tag, o.tag); c != 0 {
		return c
	}
	return cmp.Compare(e.height, o.height)
}

// addTo extends the checksum of a page. It is cheaper than a CRC for one entry at a time, and is never stored.
func (e entry) addTo(sum uint64) uint64 {
	const odd = 0x9e3779b97f4a7c15
	return bits.RotateLeft64((sum^uint64(e.tag))*odd, 32)*odd + uint64(e.height)
}

// note adds the next entry to the segment's in-memory page index, checksums and filter.
func (s *segment) note(e entry) {
	if s.count%pageEntries == 0 {
		s.pages, s.sums = append(s.pages, e.tag), append(s.sums, 0)
	}
	s.sums[len(s.sums)-1] = e.addTo(s.sums[len(s.sums)-1])
	if s.count == 0 {
		s.from, s.to = e.height, e.height
	}
	s.from, s.to = min(s.from, e.height), max(s.to, e.height)
	s.filter.add(e.tag)
	s.count++
}

type pageBuffer [pageEntries * entryBytes]byte

var pageBuffers = sync.Pool{New: func() any { return new(pageBuffer) }}

// find appends to out the heights of the transactions whose hash starts with t.
func (s *segment) find(out []types.Height, t tag) ([]types.Height, error) {
	page, _ := slices.BinarySearch(s.pages, t) // The first page whose first tag is at least t.
	buf := pageBuffers.Get().(*pageBuffer)
	defer pageBuffers.Put(buf)
	for page = max(page-1, 0); page < len(s.pages) && s.pages[page] <= t; page++ {
		var err error
		if out, err = s.findInPage(out, t, page, buf); err != nil {
			return nil, err
		}
	}
	return out, nil
}

// findInPage reads and verifies one page of an index file, and appends the heights of the transactions with a given
// hash prefix.
func (s *segment) findInPage(out []types.Height, t tag, page int, buf *pageBuffer) ([]types.Height, error) {
	n := min(s.count-page*pageEntries, pageEntries) * entryBytes
	if _, err := s.file.ReadAt(buf[:n], int64(page*len(buf))); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrDamaged, err)
	}
	sum := uint64(0)
	for b := buf[:n]; len(b) > 0; b = b[entryBytes:] {
		e := decodeEntry(b)
		if sum = e.addTo(sum); e.tag == t {
			out = append(out, e.height)
		}
	}
	if sum != s.sums[page] {
		return nil, ErrDamaged
	}
	return out, nil
}

func decodeEntry(b []byte) entry {
	return entry{tag(binary.BigEndian.Uint64(b)), types.Height(binary.BigEndian.Uint64(b[8:]))}
}

// reader iterates over the entries of a segment.
type reader struct {
	entry   // The entry that next read last.
	segment *segment
	buffer  []byte
	unread  []byte // The unread part of buffer.
	at, end int64  // The range of the file that has not been buffered yet.
	sum     uint32 // The checksum of the bytes before at.
}

func (s *segment) reader(count int) *reader {
	return &reader{segment: s, buffer: make([]byte, bufferBytes), end: int64(count) * entryBytes}
}

// next reads the next entry. After the last one, it returns io.EOF if the footer is valid, and ErrDamaged otherwise.
func (r *reader) next() error {
	if len(r.unread) == 0 {
		if err := r.fill(); err != nil {
			return err
		}
	}
	r.entry, r.unread = decodeEntry(r.unread), r.unread[entryBytes:]
	return nil
}

func (r *reader) fill() error {
	if r.at == r.end {
		footer, err := r.read(footerBytes)
		if err == nil && !bytes.Equal(footer, r.segment.footer(r.sum)) {
			err = ErrDamaged
		}
		return cmp.Or(err, io.EOF)
	}
	b, err := r.read(min(bufferBytes, r.end-r.at))
	if err != nil {
		return err
	}
	r.unread, r.at, r.sum = b, r.at+int64(len(b)), crc32.Update(r.sum, castagnoli, b)
	return nil
}

func (r *reader) read(n int64) ([]byte, error) {
	_, err := io.ReadFull(io.NewSectionReader(r.segment.file, r.at, n), r.buffer[:n])
	if err != nil {
		return nil, fmt.Errorf("%w: %s", ErrDamaged, err.Error()) // not wrapped: callers take io.EOF as success
	}
	return r.buffer[:n], nil
}

// load reads and verifies the whole file, and builds the segment's in-memory state.
func (s *segment) load() error {
	info, err := s.file.Stat()
	if err != nil {
		return err
	}
	count := (info.Size() - footerBytes) / entryBytes
	if count < 1 || info.Size() != count*entryBytes+footerBytes {
		return ErrDamaged
	}
	s.filter = newFilter(int(count))
	for in := s.reader(int(count)); ; s.note(in.entry) {
		if err := in.next(); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
	}
}

// footer returns the file's footer, given the checksum of its entries.
func (s *segment) footer(sum uint32) []byte {
	b := binary.BigEndian.AppendUint64(nil, version)
	b = binary.BigEndian.AppendUint64(b, uint64(s.from))
	b = binary.BigEndian.AppendUint64(b, uint64(s.to))
	return binary.BigEndian.AppendUint32(b, crc32.Update(sum, castagnoli, b))
}
