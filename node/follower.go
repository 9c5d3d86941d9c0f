package node

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/node/archive"
)

const (
	batchBlocks = 500      // that one request gives
	batchBytes  = 64 << 20 // of payloads in memory
	patience    = time.Second
	pruneEvery  = 256
)

// follower takes the chain from its sources, block after block, and is the only writer of the archive.
type follower struct {
	archive  archive.Archive
	chain    *client.Chain
	verifier *client.Verifier
	domain   types.Domain
	params   types.Params
	keep     Keep
	sources  []*source
	view     *view
	log      zerolog.Logger
	now      func() time.Time
	news     chan struct{}
	tables   types.Epoch // kept on disk below this epoch
	late     []*types.Block
	lateAt   time.Time
	gap      bool                   // payloads are left out that nobody has
	lack     atomic.Pointer[string] // what it waits for that nobody has; nil: nothing
	pause    time.Duration          // before it asks for that again
	moved    atomic.Bool            // the archive's tip differs from the one that the API shows
	repairs  repairer
}

func (f *follower) wake() {
	select {
	case f.news <- struct{}{}:
	default:
	}
}

// run follows until ctx ends. Errors are of the archive.
func (f *follower) run(ctx context.Context) error {
	if err := f.recover(ctx, archive.ErrMoved); err != nil {
		return err
	}
	if err := f.noteKeep(ctx); err != nil && !errors.Is(err, archive.ErrUnavailable) { // it only logs a warning
		return err
	}
	for ctx.Err() == nil {
		if f.moved.Swap(false) {
			if err := f.recover(ctx, archive.ErrMoved); err != nil {
				return err
			}
		}
		repairing := f.repairNext(ctx)
		next := f.view.next()
		s := f.choose(next)
		if s == nil {
			if !repairing {
				f.await(ctx)
			}
			continue
		}
		until := min(types.Height(s.count.Load()), next+batchBlocks)
		failures := s.failures
		blocks, err := s.nodes.Blocks(ctx, f.verifier, next, until)
		if err == nil {
			err = f.take(ctx, s, blocks)
		}
		var broken *archiveError
		var lack *lackError
		switch {
		case ctx.Err() != nil:
		case errors.Is(err, errResting):
			f.await(ctx)
		case errors.As(err, &lack):
			f.awaitMissing(ctx, lack)
		case errors.As(err, &broken):
			if err := f.recover(ctx, broken.error); err != nil {
				return err
			}
		case err != nil:
			if !s.wentBack(ctx, err) {
				s.failed(err, f.now())
			}
		default:
			f.lack.Store(nil)
			f.pause = 0
			if s.failures == failures {
				s.served()
			}
			f.addLate(ctx, s)
		}
	}
	return ctx.Err()
}

// awaitMissing says what nobody has, in log and health, and lets the sources be asked again after a pause that grows.
func (f *follower) awaitMissing(ctx context.Context, lack *lackError) {
	if said := f.lack.Swap(&lack.text); said == nil || *said != lack.text {
		f.log.Warn().Msg(lack.text)
	}
	f.pause = min(max(2*f.pause, patience/10), maxRest)
	_ = clock.Sleep(ctx, f.pause) // run sees that ctx has ended
}

// choose is the source that says to have most, of those that do not rest; nil: none has the next block.
func (f *follower) choose(next types.Height) (best *source) {
	now := f.now()
	for _, s := range f.sources {
		if count := s.count.Load(); count > uint64(next) && !now.Before(s.until) &&
			(best == nil || count > best.count.Load()) {
			best = s
		}
	}
	return best
}

// await waits for news, or for the end of a rest.
func (f *follower) await(ctx context.Context) {
	timer := time.NewTimer(patience / 10)
	defer timer.Stop()
	select {
	case <-ctx.Done():
	case <-f.news:
	case <-timer.C:
	}
}

// archiveError is a fault of the archive, which no source can mend.
type archiveError struct{ error }

// take fetches what is to be kept of verified blocks, and keeps it, as much at once as memory has room for.
func (f *follower) take(ctx context.Context, s *source, got *client.Blocks) error {
	if tip, _, _ := f.view.state(); tip != nil && got.Blocks[0].Parent != tip.Hash {
		return fmt.Errorf("%s: the block at height %d does not follow the chain that this node keeps: a network "+
			"that was started anew takes an empty data_dir or database", s.url, got.Blocks[0].Height)
	}
	for from := 0; from < len(got.Blocks); {
		until, size := from, uint64(0)
		for until < len(got.Blocks) && (until == from || size+got.Blocks[until].Header.PayloadSize <= batchBytes) {
			size += got.Blocks[until].Header.PayloadSize
			until++
		}
		entries := make([]archive.Entry, 0, until-from)
		for i := from; i < until; i++ {
			entries = append(entries, archive.Entry{Block: got.Blocks[i], Soundness: got.Soundness[i]})
		}
		var lack *lackError
		err := f.fetchData(ctx, s, entries)
		if errors.As(err, &lack) { // the chain goes on up to there
			entries = entries[:lack.from-entries[0].Block.Height]
		} else if err != nil {
			return err
		}
		if len(entries) > 0 {
			if err := f.append(ctx, entries, got.Final); err != nil {
				return err
			}
		}
		if err != nil {
			return err
		}
		from = until
	}
	return nil
}

// append keeps blocks and then shows them.
func (f *follower) append(ctx context.Context, entries []archive.Entry, final *types.Checkpoint) error {
	last := entries[len(entries)-1].Block
	if err := f.keepTables(ctx, last.Slot.Epoch); err != nil {
		return &archiveError{err}
	}
	f.view.verified.admit(entries)
	if err := f.archive.Append(ctx, entries, final); err != nil {
		return &archiveError{fmt.Errorf("keep heights %d to %d: %w", entries[0].Block.Height, last.Height, err)}
	}
	f.view.unwritable.Store(false)
	if err := f.view.refresh(ctx); err != nil {
		return &archiveError{err}
	}
	for i := range entries {
		if b := entries[i].Block; b.Header.PayloadSize > 0 && entries[i].Soundness == nil && entries[i].Data != nil {
			f.late = append(f.late, b)
		}
	}
	f.late = f.late[max(0, len(f.late)-batchBlocks):]
	if n := f.keep.Blocks; n > 0 && uint64(last.Height) > n &&
		uint64(last.Height)/pruneEvery > uint64(entries[0].Block.Height-1)/pruneEvery {
		if err := f.archive.Prune(ctx, last.Height-types.Height(n)); err != nil {
			return &archiveError{err}
		}
	}
	return nil
}

// addLate looks now and then for certificates of soundness that came after their blocks.
func (f *follower) addLate(ctx context.Context, s *source) {
	if len(f.late) == 0 || f.now().Before(f.lateAt.Add(patience)) {
		return
	}
	f.lateAt = f.now()
	from := f.late[0].Height
	got, err := s.nodes.Blocks(ctx, f.verifier, from, min(f.late[len(f.late)-1].Height+1, from+batchBlocks))
	if err != nil {
		f.log.Debug().Err(err).Msg("certificates of soundness")
		return
	}
	var certs []*types.AvailabilityCert
	f.late = slices.DeleteFunc(f.late, func(b *types.Block) bool {
		i := int(b.Height - from)
		if i >= len(got.Blocks) || got.Soundness[i] == nil {
			return false
		}
		certs = append(certs, got.Soundness[i])
		return true
	})
	if err := f.archive.AddSoundness(ctx, certs); err != nil {
		f.log.Warn().Err(err).Msg("certificates of soundness")
	}
}

// loadTables takes up the stake tables that were proven before.
func (f *follower) loadTables(ctx context.Context) error {
	for f.tables = max(f.tables, 2); ; f.tables++ {
		raw, err := f.archive.Table(ctx, f.tables)
		if errors.Is(err, archive.ErrNotFound) {
			return nil
		}
		if err != nil {
			return err
		}
		_, table, err := schema.ParseStakeTable(raw)
		if err != nil {
			return fmt.Errorf("stake table of epoch %d: %w", f.tables, err)
		}
		f.chain.Add(f.tables, table)
	}
}

// keepTables keeps the tables up to an epoch, which the chain has proven.
func (f *follower) keepTables(ctx context.Context, last types.Epoch) error {
	for ; f.tables <= last; f.tables++ {
		table, err := f.chain.Table(f.tables)
		if err != nil {
			return err
		}
		raw, err := json.Marshal(schema.NewStakeTable(f.domain, f.params, table))
		if err != nil {
			return err
		}
		if err := f.archive.PutTable(ctx, f.tables, raw); err != nil {
			return err
		}
	}
	return nil
}
