package node

import (
	"context"

	"golang.org/x/sync/errgroup"
	"golang.org/x/sync/semaphore"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/internal/failover"
	"github.com/espresso-avs/espresso/node/archive"
)

// These are the limits of client.Client.FetchBlobs.
const (
	maxBulkBlobs   = 32
	smallBlobBytes = 128 << 10
)

// claimGroups claims blobs, which are in the order of the chain, and divides them into downloads. Small blobs of the
// same block and namespace share one, because a round trip for each would let a flood of them stall the archiver.
func (a *blobArchiver) claimGroups(found []archive.QueuedBlob) (groups [][]archive.QueuedBlob) {
	open := -1 // the last group of small blobs
	for _, b := range found {
		switch {
		case !a.claim(b):
		case b.Size > smallBlobBytes:
			groups = append(groups, []archive.QueuedBlob{b})
		case open >= 0 && len(groups[open]) < maxBulkBlobs && groups[open][0].Height == b.Height &&
			groups[open][0].Namespace == b.Namespace:
			groups[open] = append(groups[open], b)
		default:
			open, groups = len(groups), append(groups, []archive.QueuedBlob{b})
		}
	}
	return groups
}

// fetchGroup is like fetch, for a result of claimGroups. The blobs that a bulk request does not provide are fetched
// separately, and singles limits how many of those downloads all groups have in progress.
func (a *blobArchiver) fetchGroup(ctx context.Context, v *client.Verifier, group []archive.QueuedBlob,
	singles *semaphore.Weighted) error {
	if len(group) == 1 {
		return a.fetch(ctx, v, group[0])
	}
	got := a.downloadGroup(ctx, v, group)
	var tasks errgroup.Group
	for _, b := range group {
		if found := got[b.Index]; found != nil && a.store.PutBlob(ctx, b.ID(), found.Opening) == nil {
			a.fetching.Delete(b.ID())
			continue
		}
		tasks.Go(func() error {
			if err := singles.Acquire(ctx, 1); err != nil {
				a.fetching.Delete(b.ID())
				return err
			}
			defer singles.Release(1)
			return a.fetch(ctx, v, b)
		})
	}
	return tasks.Wait()
}

// downloadGroup requests the queued blobs of a group in bulk, and returns those that it gets, by index. It ignores
// errors, because the separate downloads get them again.
func (a *blobArchiver) downloadGroup(ctx context.Context, v *client.Verifier,
	group []archive.QueuedBlob) map[int]*client.Blob {
	receipts := map[int]blob.Receipt{}
	for _, b := range group {
		if queued, err := a.store.IsBlobQueued(ctx, b.ID()); err == nil && queued {
			receipts[b.Index] = b.Receipt
		}
	}
	if len(receipts) < 2 {
		return nil
	}
	request := func(ctx context.Context, s *source) (map[int]*client.Blob, error) {
		return s.nodes.FetchBlobs(ctx, v, group[0].Height, group[0].Namespace, receipts)
	}
	got, _ := failover.First(ctx, a.view.blobSources, request)
	return got
}
