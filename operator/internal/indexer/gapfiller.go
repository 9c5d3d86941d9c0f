package indexer

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/backoff"
	"github.com/espresso-avs/espresso/operator/availability"
	"github.com/espresso-avs/espresso/operator/epochs"
	"github.com/espresso-avs/espresso/operator/progress"
	"github.com/espresso-avs/espresso/operator/store"
)

const (
	// maxFillBytes limits the payloads that the gap filler retrieves at once. Each counts payloadOverhead more.
	maxFillBytes = 8 << 20
	// fillNotice is the interval at which the gap filler logs its progress, and reports missing data.
	fillNotice = time.Minute
	// These are the bounds of the backoff between two passes over the gaps.
	firstFillRetry = time.Second
	maxFillRetry   = time.Minute
)

// gapFiller retrieves and indexes the blocks that the indexer has skipped. It starts with the newest ones, because
// their transactions are the most likely to be submitted again. No other component waits for it.
type gapFiller struct {
	*Indexer
	headers *epochs.Backfill
	budget  uint64 // The bytes to retrieve in the next step. It adapts to the speed of the connection.

	logged, warned time.Time
}

// FillGaps indexes the skipped blocks until ctx ends or the store fails.
func (i *Indexer) FillGaps(ctx context.Context, headers *epochs.Backfill) error {
	return (&gapFiller{Indexer: i, headers: headers}).run(ctx)
}

// run passes over the gaps until ctx ends or the store fails.
func (f *gapFiller) run(ctx context.Context) error {
	for delays := backoff.New(firstFillRetry, maxFillRetry); ; {
		var retry <-chan time.Time
		if f.gaps.Size() > 0 {
			filled, err := f.pass(ctx)
			if err != nil {
				return err
			}
			if filled {
				delays.Reset()
			}
			if retry = time.After(delays.Next()); f.gaps.Size() == 0 {
				f.log.Info().Msg("finished indexing older blocks")
			}
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-f.skipped:
			delays.Reset()
		case <-retry:
		}
	}
}

// pass goes through the gaps once, and reports whether it has indexed a payload. Peers may have pruned days of
// payloads, so after each failure it leaves out more heights. Their number is random, so that later passes try others.
func (f *gapFiller) pass(ctx context.Context) (filled bool, err error) {
	if err := f.dropExpired(); err != nil {
		return false, err
	}
	f.budget = availability.RangeBytes
	stride := types.Height(1)
	for h := f.gaps.Last(f.disk.Tip().Height); h > 0 && len(f.skipped) == 0; h = f.gaps.Last(h) {
		tip := f.disk.Tip().Height // The newest blocks get the bandwidth first.
		if err := errors.Join(f.progress.AwaitIndexed(ctx, tip-min(tip, MaxLag)), ctx.Err()); err != nil {
			return false, err
		}
		if stored, err := f.fetchHeaders(ctx, h); err != nil || !stored {
			return filled, err
		}
		var ranges [][]*types.Block
		if ranges, h, err = f.nextRanges(h); err != nil {
			return false, err
		}
		indexed, err := f.fill(ctx, ranges)
		if err != nil {
			return false, err
		}
		if indexed > 0 {
			filled, stride = true, 1
		} else if len(ranges) > 0 {
			h, stride, f.budget = h-min(h, rand.N(stride)), min(2*stride, h+1), payloadOverhead
		}
	}
	return filled, nil
}

// dropExpired removes the heights that are past the retention period from the gaps.
func (f *gapFiller) dropExpired() error {
	first, firstErr := f.disk.First()
	horizon, err := f.disk.Horizon(f.retain)
	if err := errors.Join(err, firstErr); err != nil || horizon <= first {
		return err
	}
	return f.savePosition(func(*indexPosition) { f.gaps.Remove(0, horizon-1) })
}

// fetchHeaders extends the stored chain back to height h. It returns false if that block is past the retention period,
// or if no peer provides it.
func (f *gapFiller) fetchHeaders(ctx context.Context, h types.Height) (bool, error) {
	for {
		first, err := f.disk.First()
		if err != nil || first <= h {
			return true, err
		}
		oldest, err := f.disk.BlockAt(first)
		if err != nil {
			return false, err
		}
		if expired, err := f.disk.Expired(oldest, f.retain); err != nil {
			return false, err
		} else if expired {
			return false, f.savePosition(func(*indexPosition) { f.gaps.Remove(0, first) })
		}
		if served, err := fetchAncestors(ctx, f.headers, oldest, backfillStep); err != nil {
			return false, err
		} else if !served {
			f.reportMissing(first - 1)
			return false, nil
		}
	}
}

// nextRanges returns the next blocks to retrieve, from height top downward, and the height to continue with. It removes
// the heights that need no work from the gaps. It stays within two epochs, because only a few can be open at once.
func (f *gapFiller) nextRanges(top types.Height) (ranges [][]*types.Block, h types.Height, _ error) {
	size := uint64(0)
	for h = top; h > 0 && h+prefetchHeights > top && size < f.budget; h = f.gaps.Last(h - 1) {
		b, err := f.disk.BlockAt(h)
		if errors.Is(err, store.ErrNotFound) && h < top {
			break // The next step fetches it.
		}
		if err != nil {
			return nil, 0, fmt.Errorf("index height %d: %w", h, err)
		}
		expired, expiredErr := f.disk.Expired(b, f.retain)
		missing, err := f.needsPayload(b)
		switch last := len(ranges) - 1; {
		case err != nil || expiredErr != nil:
			return nil, 0, errors.Join(err, expiredErr)
		case expired:
			f.gaps.Remove(0, h)
			continue
		case !missing:
			f.gaps.Remove(h, h)
			continue
		case last >= 0 && b.Slot.Epoch+1 < ranges[0][0].Slot.Epoch:
			return ranges, h, nil
		case last >= 0 && availability.FitsRange(ranges[last], b):
			ranges[last] = append(ranges[last], b)
		default:
			ranges = append(ranges, []*types.Block{b})
		}
		size += b.Header.PayloadSize + payloadOverhead
	}
	return ranges, h, nil
}

// fill makes one attempt to retrieve and index the payloads of some blocks, and returns how many it has indexed.
func (f *gapFiller) fill(ctx context.Context, ranges [][]*types.Block) (indexed int, _ error) {
	blocks, payloads := slices.Concat(ranges...), f.retrieve(ctx, ranges)
	if k := slices.Index(payloads, nil); k >= 0 {
		// The stored block may have a forged namespace table, which no share matches.
		if b := f.RefetchBlock(ctx, blocks[k].Hash()); b != nil && !slices.Equal(b.Namespaces, blocks[k].Namespaces) {
			payloads[k] = f.retrieve(ctx, [][]*types.Block{{b}})[0]
		}
	}
	for k, b := range blocks {
		if f.BeforeIndex(ctx, b); ctx.Err() != nil {
			return 0, ctx.Err()
		}
		if payloads[k] == nil {
			f.reportMissing(b.Height)
			continue
		}
		if err := f.index(b, payloads[k]); err != nil {
			return 0, err
		}
		indexed++
	}
	if indexed > 0 && time.Since(f.logged) >= fillNotice {
		f.logged = time.Now()
		f.log.Info().Uint64("height", uint64(blocks[0].Height)).Msg("indexing older blocks in the background")
	}
	return indexed, f.savePosition(func(*indexPosition) {})
}

// retrieve requests the ranges in parallel. The result has one entry per block, which is nil after a failure.
func (f *gapFiller) retrieve(ctx context.Context, ranges [][]*types.Block) []*availability.Data {
	began, results := time.Now(), make([][]*availability.Data, len(ranges))
	var workers sync.WaitGroup
	for k, blocks := range ranges {
		workers.Go(func() {
			f.tables.TableOrStored(blocks[0].Slot.Epoch)
			results[k] = f.data.RetrieveRange(ctx, blocks, f.IsPastRecent(blocks[0]))
		})
	}
	workers.Wait()
	if took := time.Since(began); took < fastRetrieval && len(ranges) > 0 {
		f.budget = min(2*f.budget, maxFillBytes)
	} else if took > slowRetrieval {
		f.budget = max(f.budget/2, payloadOverhead)
	}
	return slices.Concat(results...)
}

// index indexes the payload of a skipped block.
func (f *gapFiller) index(b *types.Block, data *availability.Data) error {
	counted, err := f.disk.HasIndexed(b.Height)
	if err != nil {
		return err
	}
	hashes, err := f.processPayload(b, data)
	if err != nil {
		return err
	} else if counted { // Only the whole payload was missing.
		return f.savePosition(func(*indexPosition) { f.gaps.Remove(b.Height, b.Height) })
	}
	// The node may have accepted one of these transactions again.
	f.pool.SettleSlots(hashes, types.Rank{})
	if b.WithHubs() && f.IsLeaf(b.Slot.Epoch, b.Slot.Era) && !f.retain.Archive { // indexFromHeader probably counted it.
		return f.savePosition(func(*indexPosition) { f.gaps.Remove(b.Height, b.Height) })
	}
	f.progress.NoteBackfilled(uint64(len(hashes)), b.Header.PayloadSize)
	return f.savePosition(func(at *indexPosition) {
		f.gaps.Remove(b.Height, b.Height)
		at.transactions, at.bytes = at.transactions+uint64(len(hashes)), at.bytes+b.Header.PayloadSize
	})
}

// reportMissing adds a warning to the log and the status, at most once per fillNotice.
func (f *gapFiller) reportMissing(h types.Height) {
	if time.Since(f.warned) < fillNotice {
		return
	}
	f.warned = time.Now()
	const problem = "no peer provides an old block or its payload; retrying in the background. If the peers have a " +
		"shorter storage.retention_l1_blocks than this node, only an operator with storage.archive has it"
	f.progress.AddFault(progress.DataUnavailable, fmt.Sprintf("height %d: %s", h, problem))
	f.log.Warn().Uint64("height", uint64(h)).Msg(problem)
}
