package blobs

import (
	"cmp"
	"context"
	"errors"
	"os"
	"path/filepath"
	"time"

	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/atomicfile"
	"github.com/espresso-avs/espresso/internal/clock"
)

// This file slowly verifies all retained shares, to find damage that no client's read reveals.

const (
	scrubDelay    = 10 * time.Minute // The time between a start and the first pass.
	scrubInterval = 24 * time.Hour   // The time between the end of one pass and the start of the next.
	scrubRate     = 8 << 20          // Bytes per second, or about 5 TB per week.
	minScrubCost  = 32 << 10         // A smaller read counts as this many bytes, which limits disk seeks.
)

// scrubRegularly repeats the pass until ctx ends.
func (s *Scan) scrubRegularly(ctx context.Context) error {
	for wait := scrubDelay; clock.Sleep(ctx, wait) == nil; wait = scrubInterval {
		if err := s.scrub(ctx); err != nil && ctx.Err() == nil {
			s.log.Warn().Err(err).Msg("failed to verify some shares of blobs; retrying in a day")
		}
	}
	return ctx.Err()
}

// scrub verifies the shares of the checked blocks, oldest first, or completes the pass that a restart interrupted. It
// continues after a failure, and returns the first error.
func (s *Scan) scrub(ctx context.Context) error {
	s.mu.Lock()
	end := s.next
	s.mu.Unlock()
	var failure error
	for h := max(1, s.store.scrubPosition()); ; h = segmentStart(h) + segmentBlocks {
		horizon, err := s.chain.RepairHorizon()
		if err != nil {
			return err
		}
		if h = max(h, horizon); h >= end {
			return cmp.Or(failure, s.ordered.removeBelow(horizon), s.store.saveScrubPosition(0))
		}
		start := segmentStart(h)
		failure = cmp.Or(failure, s.scrubBlocks(ctx, h, min(end, start+segmentBlocks)))
		if err := throttleScrub(ctx, 0); err != nil {
			return err
		}
		failure = cmp.Or(failure, s.store.saveScrubPosition(start+segmentBlocks))
	}
}

// scrubBlocks verifies the shares for the heights from first to end-1, which are in one segment. It checks a block
// again if its receipts have been lost, and leaves the unchecked blocks to checkOlder.
func (s *Scan) scrubBlocks(ctx context.Context, first, end types.Height) (failure error) {
	blocks := s.ordered.read(segmentStart(first))
	for h := first; h < end && ctx.Err() == nil; h++ {
		if _, known := blocks[h]; !known && s.unchecked.Last(h) != h {
			size, err := s.check(ctx, h)
			failure = cmp.Or(failure, err, throttleScrub(ctx, size))
		}
	}
	blocks, damaged := s.ordered.read(segmentStart(first)), map[blob.ID]bool{}
	for h := first; h < end && ctx.Err() == nil; h++ {
		failure = cmp.Or(failure, s.verify(ctx, h, blocks[h], damaged))
	}
	return failure
}

// verifyShares lists the shares for a block's receipts as missing if they are deleted or damaged. It records each
// result in damaged, so that repeated references cause no further reads.
func (s *Service) verifyShares(ctx context.Context, h types.Height, receipts []blob.Receipt,
	damaged map[blob.ID]bool) (failure error) {
	suspects := map[blob.ID]bool{}
	for _, r := range receipts {
		if _, known := damaged[r.ID()]; !known {
			found, err := s.isDamaged(ctx, blobRead{r, h})
			if err := throttleScrub(ctx, s.Store.shareSize(r.ID())); err != nil {
				return err
			}
			damaged[r.ID()], failure = found, cmp.Or(failure, err)
		}
		if damaged[r.ID()] {
			suspects[r.ID()] = true
		}
	}
	if len(suspects) == 0 {
		return failure
	}
	return cmp.Or(failure, s.confirmDamage(ctx, h, suspects))
}

// confirmDamage checks the given blobs again with a block's valid references. An intact share also fails to verify if
// the receipt is from a forged reference, and no repair could succeed with that receipt.
func (s *Service) confirmDamage(ctx context.Context, h types.Height, suspects map[blob.ID]bool) error {
	references, size, failure := s.readReferences(ctx, h)
	for _, r := range references {
		if !suspects[r.ID()] {
			continue
		}
		_, err := s.verifier(ctx).Verify(h, r.Namespace, r.tx)
		if size += minScrubCost; err == nil {
			delete(suspects, r.ID())
			size, err = size+s.Store.shareSize(r.ID()), s.checkRead(ctx, blobRead{r.Receipt, h})
		}
		if !errors.Is(err, blob.ErrInvalid) {
			failure = cmp.Or(failure, err)
		}
	}
	return cmp.Or(failure, throttleScrub(ctx, size))
}

// throttleScrub waits for as long as reading the given bytes may take.
func throttleScrub(ctx context.Context, bytes int) error {
	return clock.Sleep(ctx, time.Duration(max(bytes, minScrubCost))*time.Second/scrubRate)
}

// scrubPosition returns the height at which an interrupted pass continues, or 0 if that is unknown.
func (s *Store) scrubPosition() types.Height {
	raw, _ := os.ReadFile(filepath.Join(s.dir, scrubFile))
	r := openRecord(raw)
	if h := types.Height(r.U64()); r.Finish() == nil {
		return h
	}
	return 0
}

func (s *Store) saveScrubPosition(h types.Height) error {
	w := types.Writer{}
	w.U64(uint64(h))
	return atomicfile.Write(filepath.Join(s.dir, scrubFile), encodeRecord(w.Bytes()), 0o600)
}
