package blobs

import (
	"encoding/binary"
	"hash/crc32"

	"github.com/espresso-avs/espresso/core/types"
)

// A share's file is named after the commitment, with pendingSuffix until a reference is found. It holds a header and
// the share. The header and all other files are records: version u8 ‖ body ‖ CRC-32 u32.
const (
	pendingSuffix = ".pending"
	usageFile     = "usage"
	positionFile  = "checked"
	scrubFile     = "scrubbed"
	missingDir    = "missing"
	orderedDir    = "ordered"
	fileVersion   = 1
	headerSize    = 1 + 20 + 8 + 8 + crc32.Size
)

// header holds a share's author, and the heights at which a reference to it can be valid.
type header struct {
	author      types.Address
	from, until types.Height
}

func encodeRecord(body []byte) []byte {
	record := append([]byte{fileVersion}, body...)
	return binary.BigEndian.AppendUint32(record, crc32.ChecksumIEEE(record))
}

// openRecord returns a reader of a record's body. The reader has failed if the record is damaged.
func openRecord(b []byte) *types.Reader {
	end := max(0, len(b)-crc32.Size)
	r := types.NewReader(b[:end])
	if r.U8() != fileVersion || binary.BigEndian.Uint32(b[end:]) != crc32.ChecksumIEEE(b[:end]) {
		r.Fail("wrong version or checksum")
	}
	return r
}

func (h header) encode() []byte {
	w := types.Writer{}
	w.Raw(h.author[:])
	w.U64(uint64(h.from))
	w.U64(uint64(h.until))
	return encodeRecord(w.Bytes())
}

func decodeHeader(b []byte) (h header, err error) {
	r := openRecord(b)
	r.Raw(h.author[:])
	h.from, h.until = types.Height(r.U64()), types.Height(r.U64())
	return h, r.Finish()
}

func (u usage) encode() []byte {
	w := types.Writer{}
	for author, bytes := range u {
		w.Raw(author[:])
		w.U64(uint64(bytes))
	}
	return encodeRecord(w.Bytes())
}

func decodeUsage(b []byte) (usage, error) {
	u, r := usage{}, openRecord(b)
	for r.Len() > 0 && r.Err() == nil {
		var author types.Address
		r.Raw(author[:])
		u[author] = int64(r.U64())
	}
	return u, r.Finish()
}
