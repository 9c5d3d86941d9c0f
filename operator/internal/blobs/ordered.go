package blobs

import (
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"

	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/atomicfile"
)

// segmentBlocks is the number of blocks in one file of an orderedList.
const segmentBlocks = 1024

// segmentStart returns the first height of the segment that contains h, which must not be 0.
func segmentStart(h types.Height) types.Height { return h - (h-1)%segmentBlocks }

// segment holds the receipts of each checked block. Their signatures are not verified.
type segment map[types.Height][]blob.Receipt

// orderedList records which shares this node must have, so that they can be verified without reading a payload. It is
// only a cache of the blocks. A segment is written once all its blocks are checked, and a restart before that loses it.
// It is safe for concurrent use.
type orderedList struct {
	dir string

	mu      sync.Mutex               // Guards unsaved. It is never held during a disk access.
	unsaved map[types.Height]segment // By first height.
}

func newOrderedList(dir string) *orderedList {
	return &orderedList{dir: dir, unsaved: map[types.Height]segment{}}
}

func (l *orderedList) path(start types.Height) string {
	return filepath.Join(l.dir, strconv.FormatUint(uint64(start), 10))
}

// add records the receipts of a block. If the write fails, its segment stays in memory.
func (l *orderedList) add(h types.Height, receipts []blob.Receipt) error {
	start := segmentStart(h)
	l.mu.Lock()
	if l.unsaved[start] == nil {
		l.unsaved[start] = segment{}
	}
	l.unsaved[start][h] = receipts
	var record []byte
	if blocks := l.unsaved[start]; len(blocks) == segmentBlocks {
		record = blocks.encode(start)
	}
	l.mu.Unlock()
	if record == nil {
		return nil
	}
	if err := atomicfile.MkdirAll(l.dir, 0o700); err != nil {
		return err
	}
	if err := atomicfile.Write(l.path(start), record, 0o600); err != nil {
		return err
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	delete(l.unsaved, start)
	return nil
}

// read returns the known blocks of a segment. A damaged file counts as missing.
func (l *orderedList) read(start types.Height) segment {
	raw, _ := os.ReadFile(l.path(start))
	if blocks, err := decodeSegment(start, raw); err == nil {
		return blocks
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	return maps.Clone(l.unsaved[start])
}

// removeBelow removes the segments that end below height h.
func (l *orderedList) removeBelow(h types.Height) error {
	l.mu.Lock()
	maps.DeleteFunc(l.unsaved, func(start types.Height, _ segment) bool { return start+segmentBlocks <= h })
	l.mu.Unlock()
	files, err := os.ReadDir(l.dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	for _, file := range files {
		name := strings.TrimSuffix(file.Name(), atomicfile.TempSuffix)
		if start, invalid := strconv.ParseUint(name, 10, 64); invalid == nil && start+segmentBlocks <= uint64(h) {
			err = errors.Join(err, os.Remove(filepath.Join(l.dir, file.Name())))
		}
	}
	return err
}

// encode returns a record with count u32 ‖ receipts for each block.
func (s segment) encode(start types.Height) []byte {
	w := types.Writer{}
	for h := start; h < start+segmentBlocks; h++ {
		w.U32(uint32(len(s[h])))
		for _, r := range s[h] {
			r.Write(&w)
		}
	}
	return encodeRecord(w.Bytes())
}

func decodeSegment(start types.Height, raw []byte) (segment, error) {
	s, r := segment{}, openRecord(raw)
	for h := start; h < start+segmentBlocks && r.Err() == nil; h++ {
		s[h] = make([]blob.Receipt, r.Count(len(raw), blob.ReceiptSize))
		for i := range s[h] {
			s[h][i] = blob.ReadReceipt(r)
		}
	}
	return s, r.Finish()
}
