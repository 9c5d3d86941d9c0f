package cases

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/slashing/evidence"
)

// Size limits of a record, which are checked before memory is allocated.
const (
	MaxEvidence = evidence.MaxJointBytes
	MaxDetail   = 1024
	frame       = 8 // Bytes for the length and the checksum.
	maxRecord   = 1 + 1 + 32 + 20 + 1 + 4 + MaxEvidence + 32 + 8 + 4 + MaxDetail
	// longRecord is the size that only a case with the endorsements of a large committee exceeds.
	longRecord = 22 << 10
)

// recordVersion is the first byte of every record's body. The length and checksum that precede it have the same format
// in all versions.
const recordVersion = 1

const (
	recordCase   = 1
	recordMark   = 2
	recordUpdate = 3 // Replaces an offense's evidence with a form that the contract can verify.
	recordSalt   = 4 // Stores the salt of the hash commitment that reserves the reporter's reward.
	lastRecord   = recordSalt
)

var (
	// ErrDamaged means that the file is corrupt. It must be inspected manually, and is never overwritten.
	ErrDamaged = errors.New("evidence store is damaged")
	// ErrNewer means that a later version of this package wrote the file.
	ErrNewer = errors.New("it was written by a newer release")
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// record is one entry in the evidence store's file. It adds a case (a stored offense), or changes the evidence, the
// commitment salt or the state of an existing one.
type record struct {
	add         *Case // A newly found offense. Its state (Mark) is not stored in this record.
	replacement []byte
	salt        *types.Hash
	id          types.Hash
	mark        Mark
}

func (rec *record) encode() []byte {
	w := types.Writer{}
	w.U8(recordVersion)
	switch c := rec.add; {
	case c != nil:
		w.U8(recordCase)
		w.Raw(c.ID[:])
		w.Raw(c.Operator[:])
		w.Var(c.Evidence)
	case rec.replacement != nil:
		w.U8(recordUpdate)
		w.Raw(rec.id[:])
		w.Var(rec.replacement)
	case rec.salt != nil:
		w.U8(recordSalt)
		w.Raw(rec.id[:])
		w.Raw(rec.salt[:])
	default:
		w.U8(recordMark)
		w.Raw(rec.id[:])
		w.U8(uint8(rec.mark.State))
		w.Raw(rec.mark.Tx[:])
		w.U64(rec.mark.Block)
		w.Var([]byte(rec.mark.Detail))
	}
	return framed(w.Bytes())
}

func framed(body []byte) []byte {
	out := binary.BigEndian.AppendUint32(make([]byte, 0, frame+len(body)), uint32(len(body)))
	out = binary.BigEndian.AppendUint32(out, crc32.Checksum(body, castagnoli))
	return append(out, body...)
}

func decodeBody(b []byte) (*record, error) {
	r := types.NewReader(b)
	if v := r.U8(); v != recordVersion {
		r.Fail("record of version %d", v)
	}
	rec := &record{}
	switch k := r.U8(); k {
	case recordCase:
		rec.add = &Case{ID: r.Hash()}
		r.Raw(rec.add.Operator[:])
		rec.add.Evidence = r.Var(MaxEvidence)
		rec.id = rec.add.ID
	case recordUpdate:
		rec.id = r.Hash()
		if rec.replacement = r.Var(MaxEvidence); rec.replacement == nil {
			r.Fail("no evidence")
		}
	case recordSalt:
		rec.id = r.Hash()
		salt := r.Hash()
		rec.salt = &salt
	case recordMark:
		rec.id = r.Hash()
		rec.mark.State = State(r.U8())
		rec.mark.Tx = r.Hash()
		rec.mark.Block = r.U64()
		rec.mark.Detail = string(r.Var(MaxDetail))
		if rec.mark.State > lastState {
			r.Fail("state %d", rec.mark.State)
		}
	default:
		r.Fail("record of kind %d", k)
	}
	return rec, r.Finish()
}

// split decodes the first record in b, and returns it with its size. It returns a nil record if b is empty, and errTorn
// if the record was only partly written.
func split(b []byte) (*record, int, error) {
	if len(b) == 0 {
		return nil, 0, nil
	}
	if len(b) < frame {
		return nil, 0, errTorn
	}
	n := int(binary.BigEndian.Uint32(b))
	if n == 0 && allZero(b) { // The file system allocated these blocks, but never wrote them.
		return nil, 0, errTorn
	}
	if n == 0 || n > maxRecord || n > longRecord && !startsCase(b[frame:], n) {
		return nil, 0, fmt.Errorf("%w: record of %d bytes", ErrDamaged, n)
	}
	if len(b) < frame+n {
		return nil, 0, errTorn
	}
	body := b[frame : frame+n]
	if crc32.Checksum(body, castagnoli) != binary.BigEndian.Uint32(b[4:]) {
		if len(b) == frame+n || allZero(b[frame+n:]) {
			return nil, 0, errTorn
		}
		return nil, 0, fmt.Errorf("%w: checksum", ErrDamaged)
	}
	if newer(body) {
		return nil, 0, fmt.Errorf("record %x: %w", body[:min(2, n)], ErrNewer)
	}
	rec, err := decodeBody(body)
	if err != nil {
		return nil, 0, fmt.Errorf("%w: %w", ErrDamaged, err)
	}
	return rec, frame + n, nil
}

// startsCase reports whether body can be the start of a record of n bytes that adds a case. Without this check, a
// damaged length that points beyond the end of the file would pass as a torn record.
func startsCase(body []byte, n int) bool {
	const header = 1 + 1 + 32 + 20 + 4
	return len(body) < header || allZero(body[header-4:]) || int(binary.BigEndian.Uint32(body[header-4:])) == n-header
}

// newer reports whether an intact record has a version or kind that only a later release writes.
func newer(body []byte) bool {
	return body[0] > recordVersion || body[0] == recordVersion && len(body) > 1 && body[1] > lastRecord
}

var errTorn = errors.New("torn record")

func allZero(b []byte) bool {
	for _, x := range b {
		if x != 0 {
			return false
		}
	}
	return true
}
