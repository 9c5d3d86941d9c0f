package txindex

import (
	"bufio"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"hash"
	"hash/crc32"
	"io"
	"slices"
	"sync"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/espresso-avs/espresso/core/types"
)

// A segment's file has its entries in order, each tag u64 ‖ height u64, and then the footer: version u64 ‖ first height
// u64 ‖ last height u64 ‖ CRC-32C of all before it, u32.
const (
	version     = 1
	entryBytes  = 16
	footerBytes = 3*8 + 4
	pageEntries = 256 // read at once; the first tag of each page is in memory
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

var errDamaged = errors.New("damaged segment")

// segment is a file of entries that does not change any more.
type segment struct {
	number   uint64
	file     vfs.File
	count    int
	from, to types.Height
	pages    []tag // the first of each
	filter   filter
}

func (e entry) compare(o entry) int {
	if c := cmp.Compare(e.tag, o.tag); c != 0 {
		return c
	}
	return cmp.Compare(e.height, o.height)
}

// note takes the next entry into what is in memory of a segment.
func (s *segment) note(e entry) {
	if s.count%pageEntries == 0 {
		s.pages = append(s.pages, e.tag)
	}
	if s.count == 0 {
		s.from, s.to = e.height, e.height
	}
	s.from, s.to = min(s.from, e.height), max(s.to, e.height)
	s.filter.add(e.tag)
	s.count++
}

type pageBuffer [pageEntries * entryBytes]byte

var pageBuffers = sync.Pool{New: func() any { return new(pageBuffer) }}

// find appends the heights under a tag.
func (s *segment) find(out []types.Height, t tag) ([]types.Height, error) {
	page, _ := slices.BinarySearch(s.pages, t) // the first that begins with it or behind it
	buf := pageBuffers.Get().(*pageBuffer)
	defer pageBuffers.Put(buf)
	for page = max(page-1, 0); page < len(s.pages) && s.pages[page] <= t; page++ {
		n := min(s.count-page*pageEntries, pageEntries) * entryBytes
		if _, err := s.file.ReadAt(buf[:n], int64(page*len(buf))); err != nil {
			return nil, fmt.Errorf("read the index of transactions: %w", err)
		}
		for b := buf[:n]; len(b) > 0; b = b[entryBytes:] {
			if e := decodeEntry(b); e.tag == t {
				out = append(out, e.height)
			}
		}
	}
	return out, nil
}

func decodeEntry(b []byte) entry {
	return entry{tag(binary.BigEndian.Uint64(b)), types.Height(binary.BigEndian.Uint64(b[8:]))}
}

// reader gives the entries of a file one after the other.
type reader struct {
	entry // the last one that next read
	in    *bufio.Reader
	sum   hash.Hash32 // of all entries, once the last one is read
	left  int
}

func (s *segment) reader() *reader {
	sum := crc32.New(castagnoli)
	in := io.TeeReader(io.NewSectionReader(s.file, 0, int64(s.count*entryBytes)), sum)
	return &reader{in: bufio.NewReaderSize(in, 1<<16), sum: sum, left: s.count}
}

// next gives io.EOF after the last one.
func (r *reader) next() error {
	if r.left == 0 {
		return io.EOF
	}
	r.left--
	b, err := r.in.Peek(entryBytes)
	if errors.Is(err, io.EOF) {
		return errDamaged
	} else if err != nil {
		return err
	}
	r.entry = decodeEntry(b)
	_, err = r.in.Discard(entryBytes)
	return err
}

// load reads a whole file, and makes what is in memory of it.
func (s *segment) load() error {
	info, err := s.file.Stat()
	if err != nil {
		return err
	}
	count := (info.Size() - footerBytes) / entryBytes
	if count < 1 || info.Size() != count*entryBytes+footerBytes {
		return errDamaged
	}
	in := (&segment{file: s.file, count: int(count)}).reader()
	s.filter = newFilter(int(count))
	for range count {
		if err := in.next(); err != nil {
			return err
		}
		s.note(in.entry)
	}
	var footer [footerBytes]byte
	if _, err := io.ReadFull(io.NewSectionReader(s.file, count*entryBytes, footerBytes), footer[:]); err != nil {
		return err
	}
	if want := s.footer(in.sum); string(want) != string(footer[:]) {
		return errDamaged
	}
	return nil
}

// footer ends the file, given the sum of its entries.
func (s *segment) footer(sum hash.Hash32) []byte {
	b := binary.BigEndian.AppendUint64(nil, version)
	b = binary.BigEndian.AppendUint64(b, uint64(s.from))
	b = binary.BigEndian.AppendUint64(b, uint64(s.to))
	_, _ = sum.Write(b)
	return binary.BigEndian.AppendUint32(b, sum.Sum32())
}
