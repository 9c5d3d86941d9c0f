package vault

import (
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"io/fs"

	"github.com/espresso-avs/espresso/core/types"
)

// The record file consists of a header and two copies of equal capacity, which are overwritten alternately.
//
//	0        4096                     4096+capacity            4096+2*capacity
//	| header | copy: seq len crc body | copy: seq len crc body |
//
// A write overwrites the older copy and then syncs, so a crash during the write cannot damage the newer copy. Nothing
// is signed until the sync has returned. A copy with a bad checksum is therefore taken to be an interrupted write on
// which no signature depends, and the other copy is the record.
//
// Overwriting allocated bytes only needs one fdatasync. That took 55 µs for 4 KiB in a measurement, compared with 1,500
// µs for writing a new file and renaming it. The file is only replaced when it is opened or has to grow.
const (
	fileName    = "record"
	tempName    = "record.new"
	tornName    = "record.torn"
	fileMagic   = 0x45535056 // "ESPV"
	fileVersion = 1
	headerBytes = 4096
	copyHeader  = 8 + 4 + 4
	minCapacity = 16 << 10
	// MaxRecord is the maximum size of the saved consensus state (the safety record) in bytes. It holds the proof that
	// started the epoch, the node's proposals for one era, and certificates.
	MaxRecord = 32 << 20
	maxBody   = MaxRecord + 4<<20
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// recordFile is the open file that holds the signing history and the consensus state, in two copies that are written
// alternately.
type recordFile struct {
	disk     disk
	file     file
	owner    types.Hash // The hash of the key and the domain.
	capacity int
	seq      uint64 // The sequence number of the newest valid copy, which is at position seq%2.
	buf      []byte
}

// createRecordFile writes a new file with body as its first record. It returns ErrExists if the file exists.
func createRecordFile(d disk, owner types.Hash, body []byte) (*recordFile, error) {
	f, err := d.Open(fileName)
	if err == nil {
		return nil, errors.Join(ErrExists, f.Close())
	}
	if !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("check for an existing safety record: %w", err)
	}
	s := &recordFile{disk: d, owner: owner}
	return s, s.replace(body)
}

// openRecordFile returns the newest valid record. The caller must write it to a new file with replace before signing
// anything. If the previous process had a failed sync, the data may only exist in the page cache. Syncing it again
// would report success without writing it, and a later power failure would erase the record of a signature.
func openRecordFile(d disk, owner types.Hash) (*recordFile, []byte, error) {
	f, err := d.Open(fileName)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil, fmt.Errorf("%w: the file does not exist", ErrNoRecord)
	}
	if err != nil {
		return nil, nil, fmt.Errorf("open safety record: %w", err)
	}
	s := &recordFile{disk: d, file: f}
	body, err := s.load()
	if err == nil && s.owner != owner {
		err = ErrOtherKey
	}
	if err != nil {
		return nil, nil, errors.Join(err, s.file.Close())
	}
	return s, body, nil
}

// setAside renames a corrupt slashing protection file, so that the operator can inspect it. It does nothing if there is
// no file.
func setAside(d disk) error {
	f, err := d.Open(fileName)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err == nil {
		err = f.Close()
	}
	if err == nil {
		err = d.Rename(fileName, tornName)
	}
	if err != nil {
		return fmt.Errorf("rename the corrupt safety record: %w", err)
	}
	return nil
}

func (r *recordFile) load() ([]byte, error) {
	head := make([]byte, headerBytes)
	if _, err := r.file.ReadAt(head, 0); err != nil {
		return nil, fmt.Errorf("read header: %w", classifyShortRead(err))
	}
	owner, capacity, err := decodeHeader(head)
	if errors.Is(err, ErrVersion) {
		return nil, err
	}
	if err != nil {
		return nil, fmt.Errorf("%w: header: %w", ErrNoRecord, err)
	}
	r.owner, r.capacity = owner, capacity
	var newest []byte
	for i := range 2 {
		seq, body, err := r.readCopy(i)
		if err != nil {
			return nil, fmt.Errorf("read copy %d: %w", i, classifyShortRead(err))
		}
		if body != nil && seq > r.seq && seq%2 == uint64(i) {
			r.seq, newest = seq, body
		}
	}
	if newest == nil {
		return nil, fmt.Errorf("%w: both copies are invalid", ErrNoRecord)
	}
	return newest, nil
}

// classifyShortRead wraps the error for a truncated file in ErrNoRecord. It leaves other read errors unchanged, because
// the record on an unreadable disk may still be intact and must not be replaced.
func classifyShortRead(err error) error {
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		return fmt.Errorf("%w: %w", ErrNoRecord, err)
	}
	return err
}

// readCopy reads one of the file's two copies of the record, and returns a nil body if its write was interrupted. A
// truncated file is an error. Both copies were allocated when the file was created, so a missing part is lost data and
// may have been the newer record.
func (r *recordFile) readCopy(i int) (uint64, []byte, error) {
	b := make([]byte, r.capacity)
	if n, err := r.file.ReadAt(b, r.offset(i)); n < len(b) {
		return 0, nil, err
	}
	seq, body, ok := decodeCopy(b)
	if !ok {
		return 0, nil, nil
	}
	return seq, body, nil
}

func (r *recordFile) offset(i int) int64 { return headerBytes + int64(i)*int64(r.capacity) }

// write stores body as the current record. If it returns nil, body is durable.
func (r *recordFile) write(body []byte) error {
	if len(body) > maxBody {
		return fmt.Errorf("safety record of %d bytes, limit %d", len(body), maxBody)
	}
	if copyHeader+len(body) > r.capacity {
		return r.replace(body)
	}
	next := r.seq + 1
	r.buf = encodeCopy(r.buf[:0], next, body)
	if _, err := r.file.WriteAt(r.buf, r.offset(int(next%2))); err != nil {
		return fmt.Errorf("write safety record: %w", err)
	}
	if err := r.file.Sync(); err != nil {
		return fmt.Errorf("sync safety record: %w", err)
	}
	r.seq = next
	return nil
}

// replace writes a new file with capacity for at least twice the body, and renames it over the old one.
//
// The file is synced before the rename, because a crash could otherwise leave the name pointing to incomplete data. The
// directory is synced after the rename, because a crash could otherwise bring back the old file, without the signatures
// recorded in the new one.
//
// These steps do not use internal/atomicfile. They go through the disk interface, so that the crash-point tests can cut
// the power between any two of them, and the new file stays open for later writes.
func (r *recordFile) replace(body []byte) error {
	n := recordFile{disk: r.disk, owner: r.owner, capacity: max(minCapacity, r.capacity), seq: r.seq + 1}
	for n.capacity < 2*(copyHeader+len(body)) {
		n.capacity *= 2
	}
	f, err := r.disk.Create(tempName)
	if err != nil {
		return fmt.Errorf("create safety record: %w", err)
	}
	image := make([]byte, headerBytes+2*n.capacity)
	copy(image, encodeHeader(n.owner, n.capacity))
	copy(image[n.offset(int(n.seq%2)):], encodeCopy(nil, n.seq, body))
	_, err = f.WriteAt(image, 0)
	if err == nil {
		err = f.Sync()
	}
	if err == nil {
		err = r.disk.Rename(tempName, fileName)
	}
	if err == nil {
		err = r.disk.SyncDir()
	}
	if err != nil {
		return errors.Join(fmt.Errorf("replace safety record: %w", err), f.Close())
	}
	if r.file != nil {
		err = r.file.Close()
	}
	n.file, n.buf = f, r.buf
	*r = n
	return err
}

func encodeCopy(b []byte, seq uint64, body []byte) []byte {
	w := types.Writer{}
	w.U64(seq)
	w.U32(uint32(len(body)))
	head := w.Bytes()
	sum := crc32.Update(crc32.Checksum(head, castagnoli), castagnoli, body)
	w = types.Writer{}
	w.Raw(head)
	w.U32(sum)
	return append(append(b, w.Bytes()...), body...)
}

func decodeCopy(b []byte) (seq uint64, body []byte, ok bool) {
	r := types.NewReader(b)
	seq = r.U64()
	n, sum := r.U32(), r.U32()
	if r.Err() != nil || uint64(n) > uint64(r.Len()) || seq == 0 {
		return 0, nil, false
	}
	body = b[copyHeader : copyHeader+int(n)]
	if crc32.Update(crc32.Checksum(b[:12], castagnoli), castagnoli, body) != sum {
		return 0, nil, false
	}
	return seq, body, true
}

func encodeHeader(owner types.Hash, capacity int) []byte {
	w := types.Writer{}
	w.U32(fileMagic)
	w.U8(fileVersion)
	w.U32(uint32(capacity))
	w.Raw(owner[:])
	b := w.Bytes()
	w = types.Writer{}
	w.Raw(b)
	w.U32(crc32.Checksum(b, castagnoli))
	return w.Bytes()
}

func decodeHeader(b []byte) (owner types.Hash, capacity int, err error) {
	const size = 4 + 1 + 4 + 32
	r := types.NewReader(b)
	if magic := r.U32(); magic != fileMagic {
		r.Fail("not a safety record")
	}
	// The version is checked first, because another version may store its checksum elsewhere. An unknown version
	// therefore cannot be told apart from a corrupt byte.
	if v := r.U8(); r.Err() == nil && v != 0 && v != fileVersion {
		return owner, 0, fmt.Errorf("%w (the file has version %d, this release reads version %d). If no other "+
			"version has ever run here, the file is damaged: move it elsewhere without deleting it, and the node "+
			"will recover as it would from a lost record",
			ErrVersion, v, fileVersion)
	}
	capacity = int(r.U32())
	owner = r.Hash()
	if sum := r.U32(); r.Err() == nil && sum != crc32.Checksum(b[:size], castagnoli) {
		r.Fail("checksum")
	}
	if capacity < minCapacity || capacity > 4*maxBody {
		r.Fail("slot capacity %d", capacity)
	}
	return owner, capacity, r.Err()
}
