package indexer

import (
	"context"
	"errors"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/operator/epochs"
)

const (
	windowPoll = 250 * time.Millisecond
	// backfillStep limits one step of fetching older blocks, so that the node notices when it no longer needs them.
	backfillStep = time.Minute
	// windowTimeout is how long a node waits for the next blocks of the duplicate window while the chain grows.
	windowTimeout = 10 * time.Second
)

// FetchWindow prepares a node that started from a checkpoint, and must return before Run starts. It fetches the blocks
// of the duplicate window, and records the earlier ones as a gap. It returns the first stored height. The chain counts
// as halted if its latest block is older than staleAfter.
func (i *Indexer) FetchWindow(ctx context.Context, headers *epochs.Backfill, now func() time.Time,
	staleAfter time.Duration) (types.Height, error) {
	first, err := i.fetchWindow(ctx, headers, now, staleAfter)
	if err == nil && i.progress.IndexedHeight()+1 < first {
		err = i.skip(first - 1)
	}
	return first, err
}

// fetchWindow fetches the blocks of the duplicate window that precede the checkpoint at which the node started, unless
// its peers have pruned them. It returns the first stored height.
func (i *Indexer) fetchWindow(ctx context.Context, headers *epochs.Backfill, now func() time.Time,
	staleAfter time.Duration) (types.Height, error) {
	for since := now(); ; {
		first, err := i.disk.First()
		if err != nil || i.progress.IndexedHeight()+1 >= first || now().Sub(since) >= windowTimeout {
			return first, err
		}
		oldest, err := i.disk.BlockAt(first)
		if err != nil || i.precedesWindow(oldest) {
			return first, err
		}
		if expired, err := i.disk.Expired(oldest, i.retain); err != nil || expired {
			return first, err
		}
		if err := i.savePresences(now(), now()); err != nil { // WatchAbsence does not run yet.
			return 0, err
		}
		served, err := fetchAncestors(ctx, headers, oldest, windowTimeout)
		if err == nil && !served {
			err = clock.Sleep(ctx, windowPoll)
		}
		if err != nil {
			return 0, err
		}
		if served || i.progress.IsStale(staleAfter) {
			since = now()
		}
	}
}

// fetchAncestors stores some blocks before the oldest one. It returns false if no peer provides them in time.
func fetchAncestors(ctx context.Context, headers *epochs.Backfill, oldest *types.Block,
	timeout time.Duration) (bool, error) {
	step, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	err := headers.Step(step, oldest)
	if errors.Is(err, epochs.ErrNotServed) || errors.Is(err, context.DeadlineExceeded) {
		return false, ctx.Err()
	}
	return err == nil, err
}
