package node

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/node/archive"
	"github.com/espresso-avs/espresso/node/postgres"
	"github.com/espresso-avs/espresso/operator/api"
)

// newBlockAge is the age of a block up to which its soundness certificate is expected, and up to which another node on
// the same database may be downloading its blobs.
const newBlockAge = time.Minute

func isNew(b *types.Block, now time.Time) bool {
	return now.Sub(time.UnixMilli(int64(b.Header.TimestampMs))).Abs() < newBlockAge
}

// expectsSoundness reports whether a block's missing soundness certificate is likely to arrive. An epoch with hubs may
// have none, and the source has already waited if it has any.
func expectsSoundness(b *types.Block, now time.Time) bool { return !b.WithHubs() && isNew(b, now) }

// inspection describes what one stored block lacks.
type inspection struct {
	gap
	block       *types.Block
	skipped     []archive.QueuedBlob // the blobs that the node has given up
	uncertified bool                 // the stored namespaces lack the soundness certificate that readers need
	downloading bool                 // a missing blob or certificate is probably about to arrive
}

func (n *inspection) incomplete() bool { return n.Payloads || n.Blobs }

// inspect compares a stored block's data with the setting keep. It queues the blobs that are missing or damaged.
func (i *inventory) inspect(ctx context.Context, h types.Height) (*inspection, error) {
	b, err := i.view.archive.Block(ctx, h)
	got := &inspection{gap: gap{From: h, Until: h + 1}, block: b}
	if err != nil || b.Header.PayloadSize == 0 {
		return got, err
	}
	whole, namespaces, err := i.view.storedParts(ctx, b)
	if err != nil {
		return nil, err
	}
	if g := (gap{Payloads: true, Except: namespaces}); !whole && g.lacksAny(i.view.keep.Namespaces) {
		got.Payloads, got.Except = true, namespaces
	}
	if !whole && len(namespaces) == 0 {
		return got, nil
	}
	if err := i.inspectSoundness(ctx, got, namespaces); err != nil {
		return nil, err
	}
	i.update(func(held *holdings) {
		if held.Oldest == 0 || h < held.Oldest {
			held.Oldest = h
		}
	})
	if i.view.blobs == nil || h < i.view.TablesFrom() {
		return got, nil
	}
	return got, i.inspectBlobs(ctx, got)
}

// inspectSoundness counts a block's stored namespaces as missing if readers cannot verify them. The proof of a
// namespace that is present in the block needs the soundness certificate, unless the whole payload is stored.
func (i *inventory) inspectSoundness(ctx context.Context, got *inspection, stored []types.NamespaceID) error {
	b := got.block
	if !slices.ContainsFunc(b.Namespaces, func(n types.Namespace) bool {
		return slices.Contains(stored, n.ID) && slices.Contains(i.view.keep.Namespaces, n.ID)
	}) {
		return nil
	}
	cert, err := i.view.archive.Soundness(ctx, b.Slot.Epoch, b.Header.Payload)
	if err == nil && cert == nil {
		got.Payloads, got.Except = true, nil
		got.uncertified, got.downloading = true, expectsSoundness(b, i.now())
	}
	return err
}

func (i *inventory) inspectBlobs(ctx context.Context, got *inspection) error {
	a := i.view.blobs
	// Only the references to missing blobs need the expensive verification.
	missing, err := i.view.blobsAt(ctx, got.From, func(tx archive.Transaction) bool {
		ref, err := blob.Decode(tx.Data)
		if err == nil {
			_, err = a.store.Blob(ctx, ref.ID())
		}
		return err != nil
	})
	if errors.Is(err, api.ErrPruned) { // The stored data does not match the block's namespace table.
		got.Payloads, got.Except = true, nil
		return nil
	} else if err != nil {
		return err
	}
	for _, b := range missing {
		_, busy := a.fetching.Load(b.ID())
		_, err := a.store.Blob(ctx, b.ID())
		switch {
		case err == nil:
			continue
		case errors.Is(err, archive.ErrNotKept):
			got.skipped, err = append(got.skipped, b), nil
		case errors.Is(err, archive.ErrNotFound):
			got.downloading = got.downloading || busy || isNew(got.block, i.now())
			err = a.ensureQueued(ctx, b)
		}
		if got.Blobs = true; err != nil {
			return err
		}
	}
	return nil
}

// ensureQueued queues a blob, unless it is queued already.
func (a *blobArchiver) ensureQueued(ctx context.Context, b archive.QueuedBlob) error {
	if queued, err := a.store.IsBlobQueued(ctx, b.ID()); err != nil || queued {
		return err
	}
	return a.store.QueueBlob(ctx, b)
}

// partLister is an archive that can list the data that was stored with a block, without reading it. The PostgreSQL
// archive implements it.
type partLister interface {
	StoredParts(ctx context.Context, b *types.Block) (whole bool, namespaces []types.NamespaceID, err error)
}

var _ partLister = (*postgres.Archive)(nil)

// storedParts reports whether the node can serve a block's whole payload, or else which of its namespaces.
func (v *view) storedParts(ctx context.Context, b *types.Block) (whole bool, _ []types.NamespaceID, _ error) {
	if lister, ok := v.archive.(partLister); ok {
		if whole, namespaces, err := lister.StoredParts(ctx, b); err != nil || whole || len(namespaces) > 0 {
			return whole, namespaces, err
		}
		if proof, err := v.archive.BadEncoding(ctx, b.Slot.Epoch, b.Header.Payload); err != nil || proof == nil {
			return false, nil, err
		}
	}
	data, err := v.archive.Data(ctx, b)
	if err == nil {
		err = v.verifyTableIfShared(ctx, b)
	}
	switch {
	case errors.Is(err, archive.ErrNotKept), errors.Is(err, api.ErrPruned):
		return false, nil, nil
	case v.disk != nil && errors.Is(err, archive.ErrUnavailable): // A disk reports a damaged payload as unavailable.
		return false, nil, nil
	case err != nil:
		return false, nil, err
	}
	return len(data.Parts) == 0, slices.Sorted(maps.Keys(data.Parts)), nil
}

// verifyTableIfShared verifies a block's namespace table, unless the block's transactions are indexed. The archive
// finds data by commitment, so it may have been stored for another block. The index, however, is only written when a
// block is stored together with its data and its verified table. That saves encoding almost every payload again.
func (v *view) verifyTableIfShared(ctx context.Context, b *types.Block) error {
	if v.disk != nil {
		if indexed, err := v.disk.HasIndexed(b.Height); err != nil || indexed {
			return err
		}
	}
	return v.verifyTableOnce(ctx, b)
}
