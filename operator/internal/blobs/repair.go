package blobs

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/semaphore"

	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/backoff"
	"github.com/espresso-avs/espresso/internal/clock"
)

// This file restores the shares that this node lacks (docs/internals/blobs.md, "Repair").

const (
	// repairBytes limits the blobs that are retrieved at once. Each counts as at least an eighth of it.
	repairBytes = 4 << 20
	// repairTimeout limits the retrieval of one blob.
	repairTimeout = 5 * time.Minute
	// These are the bounds of the backoff after a pass in which a repair has failed. The wait is longer if many shares
	// are still missing, so that blobs that are lost for good do not keep the peers busy.
	firstRepairRetry = 2 * time.Second
	maxRepairRetry   = 30 * time.Second
	waitPerMissing   = 100 * time.Millisecond
	maxRepairWait    = 10 * time.Minute
	// redundancy is the size of all shares of a blob, divided by the size of the blob.
	redundancy = 3
)

// repairShares passes over the missing shares until ctx ends.
func (s *Service) repairShares(ctx context.Context) {
	for delays := backoff.New(firstRepairRetry, maxRepairRetry); ctx.Err() == nil; {
		err := s.repairAll(ctx)
		if s.health.noteRepair(err); err != nil && ctx.Err() == nil {
			s.warn(err, "failed to restore missing shares of blobs; retrying")
			wait := max(delays.Next(), min(time.Duration(s.Missing())*waitPerMissing, maxRepairWait))
			_ = clock.Sleep(ctx, wait) // It only fails if ctx has ended.
			continue
		}
		delays.Reset()
		select {
		case <-ctx.Done():
		case <-s.missing.added:
		}
	}
}

// repairAll tries to restore each missing share once, and returns one of the errors.
func (s *Service) repairAll(ctx context.Context) (failure error) {
	for _, e := range s.missing.epochs() {
		horizon, err := s.Chain.RepairHorizon()
		if err != nil {
			return err
		}
		ids, err := s.missing.list(e)
		switch {
		case err != nil:
		case s.lastReference(e) < horizon:
			err = s.missing.removeEpoch(e)
		case len(ids) == 0:
			s.missing.forget(e)
		default:
			err = s.repairEach(ctx, ids)
		}
		if err != nil {
			failure = err
		}
	}
	return failure
}

// repairEach restores several shares at a time. It stops early if the store is full.
func (s *Service) repairEach(ctx context.Context, ids []blob.ID) error {
	var workers sync.WaitGroup
	var failure atomic.Pointer[error]
	failed := func(err error) bool {
		if err != nil {
			failure.Store(&err)
		}
		return err != nil
	}
	inFlight := semaphore.NewWeighted(repairBytes)
	for _, id := range ids {
		r, err := s.missing.receipt(id)
		if failed(err) {
			continue
		}
		weight := int64(min(max(r.Size, repairBytes/8), repairBytes))
		if failed(s.Store.checkSpace(0)) || failed(inFlight.Acquire(ctx, weight)) {
			break
		}
		workers.Go(func() {
			defer inFlight.Release(weight)
			failed(s.repair(ctx, r))
		})
	}
	workers.Wait()
	if err := failure.Load(); err != nil {
		return *err
	}
	return nil
}

// repair restores one share, unless it has arrived in the meantime, and removes it from the list.
func (s *Service) repair(ctx context.Context, r blob.Receipt) error {
	com, self, err := s.committeeOf(ctx, r.Epoch, s.Self) // This also opens an old epoch.
	intact := false
	if err == nil {
		intact, err = s.isIntact(ctx, r)
	}
	if err == nil && !intact {
		if err = s.restore(ctx, r, stakeOf(com, self)); err == nil {
			s.restored.Add(1)
		}
	}
	if err != nil {
		return fmt.Errorf("blob %s of epoch %d: %w", r.Commitment.Short(), r.Epoch, err)
	}
	return s.missing.remove(r.ID())
}

// restore downloads a blob, and stores the share for the given fraction of the stake, or the proof of a bad
// encoding. It downloads nothing if that is known not to fit, and only the share if a hub holds that.
func (s *Service) restore(ctx context.Context, r blob.Receipt, stake float64) error {
	if err := s.Store.checkSpace(int64(redundancy * stake * float64(r.Size))); err != nil {
		return err
	}
	if size, known := s.missing.proofSize(r.ID()); known {
		if err := s.Store.checkProofSpace(size); err != nil {
			return err
		}
	}
	ctx, cancel := context.WithTimeout(ctx, repairTimeout)
	defer cancel()
	if share := s.fetchHeld(ctx, r); share != nil {
		return s.Store.restore(r.ID(), header{unknownAuthor, r.From, r.Until(&s.Params)}, share)
	}
	share, sound, err := s.Data.Restore(ctx, r)
	if err != nil {
		return err
	}
	author := unknownAuthor
	if !sound {
		author = badAuthors
		s.missing.noteProofSize(r.ID(), int64(headerSize+len(share)))
	}
	return s.Store.restore(r.ID(), header{author, r.From, r.Until(&s.Params)}, share)
}

// lastReference returns the last height that can refer to a blob of epoch e.
func (s *Service) lastReference(e types.Epoch) types.Height {
	return blob.Receipt{Epoch: e, From: s.Params.Last(e)}.Until(&s.Params)
}
