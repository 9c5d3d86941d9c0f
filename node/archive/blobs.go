package archive

import (
	"context"

	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/types"
)

// Blobs is the part of an archive that stores blobs. A blob is queued when its reference is found, and stays queued
// until it is stored, so that neither a restart nor a failed download leaves an unnoticed gap. Disk and
// postgres.Archive implement it.
type Blobs interface {
	// BlobCursor returns the height below which all blobs have been queued. Call it before the other methods.
	BlobCursor(ctx context.Context) (types.Height, error)
	// MoveBlobCursor queues blobs, and then sets the cursor to until if it is still from.
	MoveBlobCursor(ctx context.Context, from, until types.Height, found []QueuedBlob) error
	// QueueBlob queues a blob, unless it is stored.
	QueueBlob(ctx context.Context, b QueuedBlob) error
	// IsBlobQueued reports whether a blob still has to be fetched.
	IsBlobQueued(ctx context.Context, id blob.ID) (bool, error)
	// EachQueuedBlob calls visit for every queued blob, in any order. It may skip those that are queued meanwhile.
	EachQueuedBlob(ctx context.Context, visit func(QueuedBlob)) error
	// PutBlob stores the verified opening (see blob.Open) of a queued blob. An empty opening gives the blob up.
	PutBlob(ctx context.Context, id blob.ID, opening []byte) error
	// Blob returns a stored opening. The error wraps ErrNotKept if the blob was given up, and ErrNotFound if it is
	// missing or damaged.
	Blob(ctx context.Context, id blob.ID) ([]byte, error)
	// PruneBlobs deletes the blobs of all epochs before keep.
	PruneBlobs(ctx context.Context, keep types.Epoch) error
}

// QueuedBlob is the receipt and the position of a valid reference.
type QueuedBlob struct {
	blob.Receipt
	Height types.Height
	Index  int // The position among the namespace's transactions in the block.
}
