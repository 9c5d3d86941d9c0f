package postgres

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/node/archive"
)

const undefinedTable = "42P01"

var _ archive.Blobs = (*Archive)(nil)

// readRow runs a query that returns one row.
func (a *Archive) readRow(ctx context.Context, query string, args []any, columns ...any) error {
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	return a.pool.QueryRow(ctx, query, args...).Scan(columns...)
}

// BlobCursor implements archive.Blobs. It creates the tables for blobs if they do not exist.
func (a *Archive) BlobCursor(ctx context.Context) (types.Height, error) {
	var h int64
	err := a.readRow(ctx, "select height from blob_cursor", nil, &h)
	if sqlState(err) == undefinedTable {
		err = a.migrate(ctx, blobSchema)
	}
	return types.Height(h), translateError("read the blob cursor", err)
}

// MoveBlobCursor implements archive.Blobs. It locks the cursor first, so that nodes cannot deadlock on the blobs' rows.
func (a *Archive) MoveBlobCursor(ctx context.Context, from, until types.Height, found []archive.QueuedBlob) error {
	return translateError("queue blobs", a.write(ctx, writeTimeout, func(ctx context.Context, tx pgx.Tx) error {
		_, err := tx.Exec(ctx, "update blob_cursor set height = case when height = $1 then $2 else height end",
			int64(from), int64(until))
		for i := 0; err == nil && i < len(found); i++ {
			err = queueBlob(ctx, tx, found[i])
		}
		return err
	}))
}

// QueueBlob implements archive.Blobs.
func (a *Archive) QueueBlob(ctx context.Context, b archive.QueuedBlob) error {
	return translateError("queue a blob", a.write(ctx, writeTimeout, func(ctx context.Context, tx pgx.Tx) error {
		return queueBlob(ctx, tx, b)
	}))
}

func queueBlob(ctx context.Context, tx pgx.Tx, b archive.QueuedBlob) error {
	w := types.Writer{}
	b.Write(&w)
	_, err := tx.Exec(ctx, `insert into blobs (epoch, commitment, namespace, height, index, receipt)
		values ($1, $2, $3, $4, $5, $6) on conflict (epoch, commitment) do update
		set height = excluded.height, index = excluded.index, receipt = excluded.receipt, opening = null
		where coalesce(length(blobs.opening), 0) = 0`,
		int64(b.Epoch), b.Commitment[:], int64(b.Namespace), int64(b.Height), int32(b.Index), w.Bytes())
	return err
}

// IsBlobQueued implements archive.Blobs.
func (a *Archive) IsBlobQueued(ctx context.Context, id blob.ID) (queued bool, err error) {
	err = a.readRow(ctx, "select exists (select from blobs where epoch = $1 and commitment = $2 and opening is null)",
		[]any{int64(id.Epoch), id.Commitment[:]}, &queued)
	return queued, translateError("look up a queued blob", err)
}

// EachQueuedBlob implements archive.Blobs. It holds no connection while visit runs.
func (a *Archive) EachQueuedBlob(ctx context.Context, visit func(archive.QueuedBlob)) error {
	for epoch, commitment := int64(-1), []byte{0}; ; {
		var receipt []byte
		var height, index int64
		err := a.readRow(ctx, `select epoch, commitment, receipt, height, index from blobs
			where opening is null and (epoch, commitment) > ($1, $2) order by epoch, commitment limit 1`,
			[]any{epoch, commitment}, &epoch, &commitment, &receipt, &height, &index)
		if errors.Is(err, pgx.ErrNoRows) {
			return nil
		} else if err != nil {
			return translateError("list the queued blobs", err)
		}
		visit(archive.QueuedBlob{Receipt: blob.ReadReceipt(types.NewReader(receipt)), Height: types.Height(height),
			Index: int(index)})
	}
}

// PutBlob implements archive.Blobs. It keeps an opening that another node has stored.
func (a *Archive) PutBlob(ctx context.Context, id blob.ID, opening []byte) error {
	return translateError("store a blob", a.write(ctx, writeTimeout, func(ctx context.Context, tx pgx.Tx) error {
		_, err := tx.Exec(ctx, `update blobs set opening = coalesce($3, ''::bytea)
			where epoch = $1 and commitment = $2 and coalesce(length(opening), 0) = 0`,
			int64(id.Epoch), id.Commitment[:], opening)
		return err
	}))
}

// Blob implements archive.Blobs.
func (a *Archive) Blob(ctx context.Context, id blob.ID) (opening []byte, err error) {
	err = a.readRow(ctx, "select opening from blobs where epoch = $1 and commitment = $2 and opening is not null",
		[]any{int64(id.Epoch), id.Commitment[:]}, &opening)
	if err == nil && len(opening) == 0 {
		return nil, fmt.Errorf("the blob is %w", archive.ErrNotKept)
	}
	return opening, translateError("read a blob", err)
}

// PruneBlobs implements archive.Blobs.
func (a *Archive) PruneBlobs(ctx context.Context, keep types.Epoch) error {
	return translateError("prune blobs", a.write(ctx, pruneTimeout, func(ctx context.Context, tx pgx.Tx) error {
		_, err := tx.Exec(ctx, "delete from blobs where epoch < $1", int64(keep))
		return err
	}))
}
