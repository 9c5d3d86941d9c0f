package archive

import (
	"context"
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

	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/atomicfile"
)

// Blobs are files in a directory that releases without blobs ignore:
//
//	cursor                   height u64
//	queue/EPOCH-COMMITMENT   receipt ‖ height u64 ‖ index u32
//	EPOCH/COMMITMENT         opening
//
// Each file starts with version u8 ‖ CRC-32 of the content u32.
const (
	blobDirName     = "whole-blobs"
	blobFileVersion = 1
	blobFileHeader  = 5
)

var (
	_ Blobs = (*Disk)(nil)

	errDamaged = fmt.Errorf("%w: the file is damaged", ErrNotFound)
)

func (d *Disk) cursorPath() string { return filepath.Join(d.blobDir, "cursor") }

func (d *Disk) queuePath(id blob.ID) string {
	return filepath.Join(d.blobDir, "queue", fmt.Sprintf("%d-%x", id.Epoch, id.Commitment[:]))
}

func (d *Disk) blobPath(id blob.ID) string {
	return filepath.Join(d.blobDir, strconv.FormatUint(uint64(id.Epoch), 10), fmt.Sprintf("%x", id.Commitment[:]))
}

// BlobCursor implements Blobs. A damaged cursor counts as 0, so that all blocks are searched again.
func (d *Disk) BlobCursor(context.Context) (types.Height, error) {
	raw, err := readBlobFile(d.cursorPath())
	if errors.Is(err, ErrNotFound) {
		return 0, nil
	}
	return types.Height(types.NewReader(raw).U64()), err
}

// MoveBlobCursor implements Blobs.
func (d *Disk) MoveBlobCursor(ctx context.Context, from, until types.Height, found []QueuedBlob) error {
	d.cursor.Lock()
	defer d.cursor.Unlock()
	for _, b := range found {
		// QueueBlob reads a stored blob, which a replayed reference must not cause.
		if file, err := os.Stat(d.blobPath(b.ID())); err == nil && file.Size() > blobFileHeader {
			continue
		}
		if err := d.QueueBlob(ctx, b); err != nil {
			return err
		}
	}
	if at, err := d.BlobCursor(ctx); err != nil || at != from {
		return err
	}
	return d.writeBlobFile(d.cursorPath(), binary.BigEndian.AppendUint64(nil, uint64(until)))
}

// QueueBlob implements Blobs.
func (d *Disk) QueueBlob(ctx context.Context, b QueuedBlob) error {
	if _, err := d.Blob(ctx, b.ID()); err == nil {
		return nil
	}
	w := types.Writer{}
	b.Write(&w)
	w.U64(uint64(b.Height))
	w.U32(uint32(b.Index))
	return d.writeBlobFile(d.queuePath(b.ID()), w.Bytes())
}

// IsBlobQueued implements Blobs.
func (d *Disk) IsBlobQueued(_ context.Context, id blob.ID) (bool, error) {
	_, err := os.Stat(d.queuePath(id))
	return err == nil, unlessAbsent(err)
}

// EachQueuedBlob implements Blobs.
func (d *Disk) EachQueuedBlob(ctx context.Context, visit func(QueuedBlob)) error {
	return eachFile(ctx, filepath.Join(d.blobDir, "queue"), func(path string) error {
		raw, err := readBlobFile(path)
		r := types.NewReader(raw)
		b := QueuedBlob{Receipt: blob.ReadReceipt(r), Height: types.Height(r.U64()), Index: int(r.U32())}
		switch {
		case errors.Is(err, errDamaged), err == nil && r.Finish() != nil:
			return d.searchAgain(path)
		case errors.Is(err, ErrNotFound): // The blob has just been stored.
			return nil
		case err == nil:
			visit(b)
		}
		return err
	})
}

// searchAgain deletes a damaged entry of the queue, and resets the cursor so that its reference is found again.
func (d *Disk) searchAgain(path string) error {
	d.cursor.Lock()
	defer d.cursor.Unlock()
	if err := d.writeBlobFile(d.cursorPath(), make([]byte, 8)); err != nil {
		return err
	}
	return unlessAbsent(os.Remove(path))
}

// PutBlob implements Blobs.
func (d *Disk) PutBlob(_ context.Context, id blob.ID, opening []byte) error {
	if err := d.writeBlobFile(d.blobPath(id), opening); err != nil {
		return err
	}
	return unlessAbsent(os.Remove(d.queuePath(id)))
}

// Blob implements Blobs.
func (d *Disk) Blob(_ context.Context, id blob.ID) ([]byte, error) {
	opening, err := readBlobFile(d.blobPath(id))
	if err == nil && len(opening) == 0 {
		err = fmt.Errorf("the blob is %w", ErrNotKept)
	}
	return opening, err
}

// PruneBlobs implements Blobs.
func (d *Disk) PruneBlobs(ctx context.Context, keep types.Epoch) error {
	prune := func(path string) error {
		digits, _, _ := strings.Cut(filepath.Base(path), "-")
		if e, err := strconv.ParseUint(digits, 10, 64); err == nil && types.Epoch(e) < keep {
			return os.RemoveAll(path)
		}
		return nil
	}
	return errors.Join(eachFile(ctx, filepath.Join(d.blobDir, "queue"), prune), eachFile(ctx, d.blobDir, prune))
}

func unlessAbsent(err error) error {
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}

// eachFile visits the entries of a directory, except for temporary files, without holding all names in memory.
func eachFile(ctx context.Context, dir string, visit func(path string) error) error {
	f, err := os.Open(dir)
	if err != nil {
		return unlessAbsent(err)
	}
	defer func() { _ = f.Close() }()
	for ctx.Err() == nil {
		names, err := f.Readdirnames(1)
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err == nil && !strings.HasSuffix(names[0], atomicfile.TempSuffix) {
			err = visit(filepath.Join(dir, names[0]))
		}
		if err != nil {
			return err
		}
	}
	return ctx.Err()
}

func (d *Disk) writeBlobFile(path string, content []byte) error {
	if err := d.makeBlobDir(filepath.Dir(path)); err != nil {
		return err
	}
	return atomicfile.WriteFunc(path, 0o600, func(w io.Writer) error {
		_, err := w.Write(binary.BigEndian.AppendUint32([]byte{blobFileVersion}, crc32.ChecksumIEEE(content)))
		if err == nil {
			_, err = w.Write(content)
		}
		return err
	})
}

// makeBlobDir durably creates d.blobDir or one of its subdirectories.
func (d *Disk) makeBlobDir(dir string) error {
	d.creating.Lock()
	defer d.creating.Unlock()
	if _, err := os.Stat(dir); err == nil {
		return nil
	}
	if err := atomicfile.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	return errors.Join(atomicfile.SyncDir(d.blobDir), atomicfile.SyncDir(filepath.Dir(d.blobDir)))
}

func readBlobFile(path string) ([]byte, error) {
	raw, err := os.ReadFile(path)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil, ErrNotFound
	case err != nil:
		return nil, err
	case len(raw) < blobFileHeader || raw[0] != blobFileVersion ||
		binary.BigEndian.Uint32(raw[1:]) != crc32.ChecksumIEEE(raw[blobFileHeader:]):
		return nil, errDamaged
	}
	return raw[blobFileHeader:], nil
}
