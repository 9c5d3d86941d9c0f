package node

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/rs/zerolog"
	"golang.org/x/sync/errgroup"
	"golang.org/x/sync/semaphore"
	"golang.org/x/sync/singleflight"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/backoff"
	"github.com/espresso-avs/espresso/internal/failover"
	"github.com/espresso-avs/espresso/node/archive"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/progress"
)

const (
	parallelBlobs  = 8
	maxBlobBackoff = 10 * pollInterval
	// If a download fails after more than slowFailure, an operator may still be collecting the shares. It only caches
	// the result briefly, so the download is repeated at once, for up to slowRetrieval.
	slowFailure   = 5 * time.Second
	slowRetrieval = 5 * time.Minute
)

// blobArchiver stores the blobs that the archive's blocks refer to. It runs behind the follower, so that a missing blob
// delays neither blocks nor other blobs.
type blobArchiver struct {
	view     *view
	store    archive.Blobs
	log      zerolog.Logger
	now      func() time.Time
	fetching sync.Map      // has the blob.ID of each download in progress
	next     atomic.Uint64 // the first height that has not been searched for references
	// reads lets the blobs of a bulk request share one copy of their block's payload.
	reads singleflight.Group
	// searchProblem and fetchProblem are nil until the first attempt has ended, and empty after a success.
	searchProblem, fetchProblem atomic.Pointer[string]

	// Only the goroutine that searches uses the following fields.
	cursor types.Height // the archive's cursor, which trails next by blocks without references
	kept   types.Epoch  // the blobs of earlier epochs have been pruned
}

// run archives blobs until ctx ends.
func (a *blobArchiver) run(ctx context.Context) {
	verifier, singles := a.newVerifier(ctx), semaphore.NewWeighted(parallelBlobs)
	var tasks errgroup.Group
	tasks.SetLimit(1 + parallelBlobs)
	defer func() { _ = tasks.Wait() }() // A blob whose download failed stays queued.
	startRetries := sync.OnceFunc(func() { tasks.Go(func() error { return a.retryQueued(ctx, verifier) }) })
	retry := backoff.New(pollInterval/10, maxBlobBackoff)
	for a.view.Await(ctx, 0) == nil && ctx.Err() == nil {
		found, until, err := a.search(ctx)
		if err != nil {
			a.report(ctx, &a.searchProblem, err, "the blocks cannot be searched for blobs; the log has the error")
			_ = retry.Wait(ctx) // the loop ends if ctx has ended
			continue
		}
		for _, group := range a.claimGroups(found) {
			tasks.Go(func() error { return a.fetchGroup(ctx, verifier, group, singles) })
		}
		a.next.Store(uint64(until))
		a.searchProblem.Store(new(""))
		retry.Reset()
		startRetries()
		_ = a.view.Await(ctx, until)
	}
}

func (a *blobArchiver) newVerifier(ctx context.Context) *client.Verifier {
	return client.NewVerifier(a.view.identity.Domain, func(e types.Epoch) (*committee.Committee, error) {
		return a.view.blobTable(ctx, e)
	})
}

// search prunes old blobs, and queues those of the next blocks. It returns them with the first height that is left.
func (a *blobArchiver) search(ctx context.Context) (found []archive.QueuedBlob, until types.Height, err error) {
	cursor, err := a.store.BlobCursor(ctx)
	if err != nil {
		return nil, 0, err
	}
	if cursor != a.cursor { // Another node has advanced it, or a failover to a replica has set it back.
		a.cursor = cursor
		a.next.Store(uint64(cursor))
	}
	if err := a.prune(ctx); err != nil {
		return nil, 0, err
	}
	until = max(types.Height(a.next.Load()), a.view.TablesFrom())
	for end := min(until+batchBlocks, a.view.next()); until < end && len(found) < parallelBlobs; until++ {
		more, err := a.view.blobsAt(ctx, until, func(archive.Transaction) bool { return true })
		if err != nil && !errors.Is(err, api.ErrPruned) {
			return nil, 0, fmt.Errorf("height %d: %w", until, err)
		}
		found = append(found, more...)
	}
	if len(found) > 0 || until >= cursor+batchBlocks {
		if err := a.store.MoveBlobCursor(ctx, cursor, until, found); err != nil {
			return nil, 0, err
		}
		a.cursor = until
	}
	return found, until, nil
}

// prune deletes the blobs that no retained block can refer to. A blob is ordered in its own epoch or the next one.
func (a *blobArchiver) prune(ctx context.Context) error {
	retained, tip := types.Height(a.view.keep.Blocks), a.view.Tip()
	keep := max(a.view.identity.Params.EpochOf(tip-min(tip, retained)), 1) - 1
	if retained == 0 || keep <= a.kept {
		return nil
	}
	err := a.store.PruneBlobs(ctx, keep)
	if err == nil {
		a.kept = keep
	}
	return err
}

// retryQueued fetches the blobs that are still queued, until ctx ends. It takes one at a time, because the parallel
// downloads may have timed out on a slow link.
func (a *blobArchiver) retryQueued(ctx context.Context, v *client.Verifier) error {
	for retry := backoff.New(pollInterval/2, maxBlobBackoff); ; {
		failed := false
		err := a.store.EachQueuedBlob(ctx, func(b archive.QueuedBlob) {
			a.fetchAgain(ctx, v, b, func(err error) {
				if failed {
					return
				}
				failed = true
				a.report(ctx, &a.fetchProblem, err, fmt.Sprintf("a blob at height %d is missing, and the log has the "+
					"error; if it is pruned, add a node that keeps it to operators, or set keep.gaps", b.Height))
			})
		})
		if err != nil {
			a.report(ctx, &a.fetchProblem, err, "the queue of blobs cannot be read; the log has the error")
		} else if !failed {
			a.fetchProblem.Store(new(""))
			retry.Reset()
		}
		if err := retry.Wait(ctx); err != nil {
			return err
		}
	}
}

// fetchAgain retries a queued blob, unless it has a download in progress. It calls onFailure after each failed attempt.
func (a *blobArchiver) fetchAgain(ctx context.Context, v *client.Verifier, b archive.QueuedBlob,
	onFailure func(error)) {
	for end := a.now().Add(slowRetrieval); a.now().Before(end) && a.claim(b); {
		began := a.now()
		err := a.fetch(ctx, v, b)
		if err == nil {
			a.view.inventory.changes.Add(1)
			return
		}
		onFailure(err)
		if a.now().Sub(began) <= slowFailure {
			return
		}
	}
}

// claim reports whether a blob has no download in progress. If so, the caller must call fetch or
// fetchGroup.
func (a *blobArchiver) claim(b archive.QueuedBlob) bool {
	_, busy := a.fetching.LoadOrStore(b.ID(), nil)
	return !busy
}

// fetch downloads, verifies and stores a queued blob. It only gives a blob up if all sources have pruned it, and if the
// configuration allows that.
func (a *blobArchiver) fetch(ctx context.Context, v *client.Verifier, b archive.QueuedBlob) error {
	defer a.fetching.Delete(b.ID())
	if queued, err := a.store.IsBlobQueued(ctx, b.ID()); err != nil || !queued {
		return err
	}
	pruned := 0
	got, err := failover.First(ctx, a.view.blobSources, func(ctx context.Context, s *source) (*client.Blob, error) {
		got, err := s.nodes.FetchBlob(ctx, v, b.Height, b.Index, b.Receipt)
		if statusOf(err) == http.StatusGone {
			pruned++
		}
		return got, err
	})
	if err == nil {
		return a.store.PutBlob(ctx, b.ID(), got.Opening)
	}
	if pruned < len(a.view.blobSources.Ordered()) || !a.view.keep.Gaps && b.Height >= a.view.TablesFrom() {
		return err
	}
	a.log.Warn().Uint64("height", uint64(b.Height)).Msg("skipping a blob that all operators have pruned")
	return a.store.PutBlob(ctx, b.ID(), nil)
}

// report sets a problem, and logs it if it is new. The error is only logged, because the health check is public.
func (a *blobArchiver) report(ctx context.Context, problem *atomic.Pointer[string], err error, text string) {
	if previous := problem.Swap(&text); ctx.Err() == nil && (previous == nil || *previous != text) {
		a.log.Warn().Err(err).Msg("failed to archive blobs; retrying")
	}
}

// service returns the archiver's health. It does not affect /readyz, because the node still serves all other data.
func (a *blobArchiver) service() api.Service {
	s := api.Service{ID: string(progress.DataUnavailable), Name: "Blobs", Status: api.Up,
		Description: "The node has the blobs of its namespaces"}
	for _, problem := range []*string{a.searchProblem.Load(), a.fetchProblem.Load()} {
		if problem != nil && *problem != "" {
			s.Status, s.Reason = api.Down, *problem
			return s
		}
		if next := a.next.Load(); problem == nil || next+batchBlocks < uint64(a.view.next()) {
			s.Status, s.Reason = api.Initializing, fmt.Sprintf("catching up with blobs: at height %d", next)
		}
	}
	return s
}
