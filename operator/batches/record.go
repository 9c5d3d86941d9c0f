package batches

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"

	"github.com/espresso-avs/espresso/core/mempool/batch"
	"github.com/espresso-avs/espresso/core/types"
)

// content is the type of a record.
type content uint8

const (
	batchRecord content = iota + 1
	certificateRecord
)

// limit returns the maximum size of a record of this type, or -1 for an unknown type. It is checked before allocating.
func (c content) limit() int {
	switch c {
	case batchRecord:
		return batch.MaxEncoded
	case certificateRecord:
		return batch.MaxCertificate
	default:
		return -1
	}
}

// record is a stored batch or certificate. Its layout is content u8 ‖ length u32 ‖ batch digest ‖ CRC-32C of the body ‖
// CRC-32C of the preceding fields ‖ body. With two checksums, a damaged body loses only its own record. Only a damaged
// header also loses the records after it.
type record struct {
	content content
	digest  types.Hash
	bytes   []byte
}

// errNewer means that a record is intact but has an unknown format. The node has signed for its content, so it must not
// start and discard it.
var errNewer = errors.New("a newer release of this program wrote it: start that release again. As a last resort, " +
	"remove the directory batches and nothing else. Do that on one operator at a time, because this operator has " +
	"signed that it stores these batches")

const recordHead = 1 + 4 + 32 + 4 + 4

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

func (r *record) size() int64 { return int64(recordHead + len(r.bytes)) }

func (r *record) head() []byte {
	w := types.Writer{}
	w.U8(uint8(r.content))
	w.U32(uint32(len(r.bytes)))
	w.Raw(r.digest[:])
	w.U32(crc32.Checksum(r.bytes, castagnoli))
	w.U32(crc32.Checksum(w.Bytes(), castagnoli))
	return w.Bytes()
}

// readRecords calls found with each record of a file and its offset. It skips records with a damaged body, and stops at
// a truncated record or a damaged header. It returns read errors, errNewer, or the error of found.
func readRecords(file io.Reader, found func(at int64, r record) error) error {
	in, at := bufio.NewReaderSize(file, 1<<16), int64(0)
	for {
		var head [recordHead]byte
		if _, err := io.ReadFull(in, head[:]); err != nil {
			return ignoreEOF(err)
		}
		sums := head[recordHead-8:]
		r, size := record{content: content(head[0]), digest: types.Hash(head[5:37])},
			int(binary.BigEndian.Uint32(head[1:]))
		if crc32.Checksum(head[:recordHead-4], castagnoli) != binary.BigEndian.Uint32(sums[4:]) {
			return nil
		}
		if size > r.content.limit() {
			return fmt.Errorf("record of kind %d with %d bytes: %w", r.content, size, errNewer)
		}
		r.bytes = make([]byte, size)
		if _, err := io.ReadFull(in, r.bytes); err != nil {
			return ignoreEOF(err)
		}
		if crc32.Checksum(r.bytes, castagnoli) == binary.BigEndian.Uint32(sums) {
			if err := found(at, r); err != nil {
				return err
			}
		}
		at += r.size()
	}
}

func ignoreEOF(err error) error {
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		return nil
	}
	return err
}
