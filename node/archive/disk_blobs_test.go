package archive

import (
	"bytes"
	"errors"
	"os"
	"testing"

	"github.com/espresso-avs/espresso/core/blob"
)

// The stored file is damaged, so reading it would queue the blob again.
func TestMoveBlobCursorDoesNotReadTheBlobOfAReplayedReference(t *testing.T) {
	d, ctx, b := &Disk{blobDir: t.TempDir()}, t.Context(), QueuedBlob{Height: 4}
	err := errors.Join(d.PutBlob(ctx, b.ID(), []byte("a")), os.WriteFile(d.blobPath(b.ID()), []byte("damaged"), 0o600),
		d.MoveBlobCursor(ctx, 0, 5, []QueuedBlob{b}))
	queued, queuedErr := d.IsBlobQueued(ctx, b.ID())
	if err := errors.Join(err, queuedErr); err != nil || queued {
		t.Errorf("the blob is queued: %t: %v", queued, err)
	}
}

// FuzzBlobFiles reads the input as a queue entry, both as a whole file and as the content under a valid checksum.
func FuzzBlobFiles(f *testing.F) {
	f.Add(bytes.Repeat([]byte{7}, blob.ReceiptSize+12), true)
	f.Add([]byte{7}, true)
	f.Add([]byte{blobFileVersion, 0, 0, 0, 0}, false)
	f.Add([]byte{blobFileVersion}, false)
	f.Fuzz(func(t *testing.T, raw []byte, checksummed bool) {
		d, ctx := &Disk{blobDir: t.TempDir()}, t.Context()
		path := d.queuePath(blob.ID{})
		err := errors.Join(d.MoveBlobCursor(ctx, 0, 9, nil), d.writeBlobFile(path, raw))
		if !checksummed {
			err = errors.Join(err, os.WriteFile(path, raw, 0o600))
		}
		var found []QueuedBlob
		err = errors.Join(err, d.EachQueuedBlob(ctx, func(b QueuedBlob) { found = append(found, b) }))
		cursor, cursorErr := d.BlobCursor(ctx)
		if err := errors.Join(err, cursorErr); err != nil {
			t.Fatal(err)
		}
		if (len(found) == 0) != (cursor == 0) {
			t.Fatalf("%d entries and cursor %d, want either the entry or a new search", len(found), cursor)
		}
		for _, b := range found {
			want, wantErr := os.ReadFile(path)
			queueErr := d.QueueBlob(ctx, b)
			got, gotErr := os.ReadFile(d.queuePath(b.ID()))
			if err := errors.Join(wantErr, queueErr, gotErr); err != nil || !bytes.Equal(got, want) {
				t.Fatalf("the entry %x was written back as %x: %v", want, got, err)
			}
		}
	})
}
