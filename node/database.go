package node

import (
	"context"
	"errors"
	"time"

	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/internal/health"
	"github.com/espresso-avs/espresso/node/archive"
)

// The database is polled at this interval. It counts as unreachable if it does not respond within the timeout.
const (
	probeInterval = time.Second
	probeTimeout  = 10 * time.Second
)

// watchDatabase polls the tip of an archive that is not on the local disk, until ctx ends. This detects an outage while
// the follower has nothing to write, and blocks that another node has written to a shared database.
func (f *follower) watchDatabase(ctx context.Context) error {
	for {
		if err := clock.Sleep(ctx, probeInterval); err != nil {
			return err
		}
		if f.view.next() == 0 && f.view.unwritable.Load() {
			continue // the follower is still connecting, and may be migrating the schema
		}
		probe, cancel := context.WithTimeout(ctx, probeTimeout)
		stored, err := f.archive.Tip(probe)
		cancel()
		if ctx.Err() != nil {
			return ctx.Err()
		}
		if was := f.view.unreachable.Swap(err != nil); err != nil && !was {
			f.log.Warn().Err(err).Msg("the database is unreachable")
		} else if err == nil && was {
			f.log.Info().Msg("the database is reachable again")
		}
		if shown, _, _ := f.view.state(); err == nil && stored != nil && (shown == nil || shown.Hash != stored.Hash) {
			f.moved.Store(true)
			f.wake()
		}
	}
}

// reload reads the archive's tip and stake tables. Another node may have advanced them, and a failover to a replica may
// have set them back.
func (f *follower) reload(ctx context.Context) error {
	before := f.view.next()
	if before == 0 {
		if err := f.checkArchive(ctx); err != nil {
			return err
		}
	}
	if err := f.view.refresh(ctx); err != nil {
		return err
	}
	if err := f.view.loadFirst(ctx); err != nil {
		return err
	}
	if err := f.loadTables(ctx); err != nil {
		return err
	}
	if f.view.next() != before || before == 0 {
		f.view.unwritable.Store(false)
	}
	return nil
}

// startError marks an error of reload as one that the user must fix, if the archive belongs to another chain, or if a
// database has rejected the node's login or schema at its start.
func (f *follower) startError(err error) error {
	rejected := f.view.disk == nil && f.view.next() == 0 && !errors.Is(err, archive.ErrUnavailable) &&
		!errors.Is(err, archive.ErrMoved) && !errors.Is(err, context.Canceled)
	if rejected || errors.Is(err, ErrOtherChain) {
		return health.Permanent(err)
	}
	return err
}

// recover handles an error of the archive. If another process has appended to the archive, or it is unavailable,
// recover reloads its state, retrying for as long as necessary. It returns all other errors.
func (f *follower) recover(ctx context.Context, err error) error {
	for logged := ""; ctx.Err() == nil; {
		if errors.Is(err, archive.ErrUnavailable) {
			f.view.unwritable.Store(true)
			if logged != err.Error() {
				logged = err.Error()
				f.log.Warn().Err(err).Msg("the database is unavailable; retrying")
			}
			_ = clock.Sleep(ctx, pollInterval) // the loop ends if ctx has ended
		} else if !errors.Is(err, archive.ErrMoved) {
			return err
		}
		if err = f.reload(ctx); err == nil {
			return nil
		}
		err = f.startError(err)
	}
	return nil
}
