package node

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/backoff"
	"github.com/espresso-avs/espresso/node/archive"
)

const (
	batchBlocks = 500      // maximum blocks per request
	batchBytes  = 64 << 20 // maximum payload bytes in memory
	// pollInterval is the base interval for polling the sources and for retries.
	pollInterval = time.Second
	pruneEvery   = 256
)

// follower fetches and verifies the chain in order from its sources, the configured upstream nodes. It is the only
// writer of the archive's blocks.
type follower struct {
	archive       archive.Archive
	blockVerifier *client.Verifier // verifies new blocks, and fetches the stake tables that this needs
	verifier      *client.Verifier // verifies the payloads of verified blocks
	domain        types.Domain
	params        types.Params
	keep          Keep
	sources       []*source
	view          *view
	log           zerolog.Logger
	now           func() time.Time
	updated       chan struct{}
	tables        types.Epoch // the stake tables of all earlier epochs are stored
	// late holds the stored blocks that still lack a soundness certificate, which shows that the payload is correctly
	// encoded.
	late        []*types.Block
	lateAt      time.Time
	gap         bool                   // the node is currently skipping pruned payloads
	pruneStall  atomic.Pointer[string] // why syncing is blocked by pruned payloads, or nil
	prunedRetry *backoff.Backoff       // delays the next request for pruned payloads
	moved       atomic.Bool            // the archive's tip differs from the one that the API shows
	repairs     repairer
	start       types.Height // the first height to fetch if the archive is empty
	startReason string
	labeled     bool         // the archive has the genesis table
	proven      types.Height // the highest block ahead of the archive that is known to be final
	startTree   types.Tree   // the frontier of the block tree before start
}

func (f *follower) wake() {
	select {
	case f.updated <- struct{}{}:
	default:
	}
}

// run syncs the chain until ctx ends. It returns early only if the archive fails permanently.
func (f *follower) run(ctx context.Context) error {
	if err := f.prepare(ctx); err != nil {
		return err
	}
	for ctx.Err() == nil {
		if f.moved.Swap(false) {
			if err := f.recover(ctx, archive.ErrMoved); err != nil {
				return err
			}
		}
		repairing := f.repairNext(ctx)
		next := f.next()
		s := f.choose(next)
		if s == nil {
			if f.checkFirstHeights(next); !repairing {
				f.await(ctx)
			}
			continue
		}
		until := min(types.Height(s.count.Load()), next+batchBlocks)
		failures := s.failures
		blocks, err := f.fetchBlocks(ctx, s, next, until)
		if err == nil {
			err = f.storeBlocks(ctx, s, blocks)
		} else if s.noteFirst(err, next, f.now()) {
			s.served()
			continue
		}
		var broken *archiveError
		var pruneStall *prunedError
		switch {
		case ctx.Err() != nil:
		case errors.Is(err, errBackingOff):
			f.await(ctx)
		case errors.As(err, &pruneStall):
			f.reportStall(pruneStall.text)
			_ = f.prunedRetry.Wait(ctx) // the loop ends if ctx has ended
		case errors.As(err, &broken):
			if err := f.recover(ctx, broken.error); err != nil {
				return err
			}
		case err != nil:
			if !s.checkRollback(ctx, err) {
				s.failed(err, f.now())
			}
		default:
			f.pruneStall.Store(nil)
			f.prunedRetry.Reset()
			if s.failures == failures {
				s.served()
			}
			f.addLate(ctx, s)
		}
	}
	return ctx.Err()
}

// prepare loads the archive's state, and logs where syncing starts.
func (f *follower) prepare(ctx context.Context) error {
	if err := f.recover(ctx, archive.ErrMoved); err != nil {
		return err
	}
	f.logStart()
	// Prune before the first write, in case keep.blocks was lowered because the disk is full.
	if n, next := types.Height(f.keep.Blocks), f.view.next(); n > 0 && next > n+pruneEvery {
		if err := f.prune(ctx, next-1-n); err != nil {
			return f.recover(ctx, err)
		}
	}
	return nil
}

// reportStall reports in the log and the health check that syncing waits for pruned data.
func (f *follower) reportStall(text string) {
	if previous := f.pruneStall.Swap(&text); previous == nil || *previous != text {
		f.log.Warn().Msg(text)
	}
}

// ranked returns the sources, the best first. A source that failed or trails this node comes last, and claiming a
// greater height does not help it.
func (f *follower) ranked() (sources []*source) {
	group := f.view.sources
	for _, m := range group.Ordered() {
		failed := !m.Endpoint.until.IsZero()
		group.SetBehind(m, failed || m.Endpoint.count.Load()+maxSourceLag < uint64(f.view.next()))
	}
	for _, m := range group.Ordered() {
		sources = append(sources, m.Endpoint)
	}
	return sources
}

// choose returns the best source that has block next and is not in backoff, or nil. While a working source supplies
// new blocks, it ignores a failing one that claims to be far ahead, because each attempt could delay those blocks.
func (f *follower) choose(next types.Height) *source {
	supplied := false
	for _, s := range f.ranked() {
		count, failing := s.count.Load(), s.failing.Load()
		doubtful := supplied && failing && count > uint64(next)+rollbackThreshold
		if count > uint64(next) && !f.now().Before(s.until) && !doubtful && !s.startsAfter(next, f.now()) {
			return s
		}
		supplied = supplied || !failing && next > 0 && count == uint64(next) && f.view.progress.Idle() < quietLimit/3
	}
	return nil
}

// await waits until a source has a new block, or briefly, so that the caller notices when a backoff ends.
func (f *follower) await(ctx context.Context) {
	timer := time.NewTimer(pollInterval / 10)
	defer timer.Stop()
	select {
	case <-ctx.Done():
	case <-f.updated:
	case <-timer.C:
	}
}

// archiveError is an error of the archive, so trying another source would not help.
type archiveError struct{ error }

// storeBlocks fetches the payloads of verified blocks and appends them to the archive, in batches of at most
// batchBytes. A larger payload is a batch of its own.
func (f *follower) storeBlocks(ctx context.Context, s *source, got *client.Blocks) error {
	if tip, _, _ := f.view.state(); tip != nil && got.Blocks[0].Parent != tip.Hash {
		return fmt.Errorf("%s: the block at height %d does not extend this node's chain: if the network was "+
			"restarted from genesis, use an empty data_dir or database", s.name, got.Blocks[0].Height)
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
		var pruneStall *prunedError
		err := f.fetchData(ctx, s, entries)
		if errors.As(err, &pruneStall) { // store the blocks before the pruned payload
			entries = entries[:pruneStall.from-entries[0].Block.Height]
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

// append stores blocks, makes them visible to the API, and prunes old payloads.
func (f *follower) append(ctx context.Context, entries []archive.Entry, final *types.Checkpoint) error {
	last := entries[len(entries)-1].Block
	epoch := last.Slot.Epoch
	if final.Parent.Height == last.Height { // Clients need the next epoch's table to verify an opening.
		epoch = final.Child.Slot.Epoch
	}
	if err := f.storeTables(ctx, epoch, f.fetchDealings(ctx, epoch, entries)); err != nil {
		return &archiveError{err}
	}
	f.view.verified.admit(entries)
	if err := f.write(ctx, entries, final); err != nil {
		return &archiveError{fmt.Errorf("store heights %d to %d: %w", entries[0].Block.Height, last.Height, err)}
	}
	f.view.unwritable.Store(false)
	if err := f.view.refresh(ctx); err != nil {
		return &archiveError{err}
	}
	for i := range entries {
		b := entries[i].Block
		if b.Header.PayloadSize > 0 && !b.WithHubs() && entries[i].Soundness == nil && entries[i].Data != nil {
			f.late = append(f.late, b)
		}
	}
	f.late = f.late[max(0, len(f.late)-batchBlocks):]
	if n := f.keep.Blocks; n > 0 && uint64(last.Height) > n &&
		uint64(last.Height)/pruneEvery > uint64(entries[0].Block.Height-1)/pruneEvery {
		if err := f.prune(ctx, last.Height-types.Height(n)); err != nil {
			return &archiveError{err}
		}
	}
	if err := f.labelArchive(ctx); err != nil {
		return &archiveError{err}
	}
	return nil
}

// addLate fetches the missing soundness certificates (which show that a payload is correctly encoded) of blocks that
// are already stored, at most once per pollInterval.
func (f *follower) addLate(ctx context.Context, s *source) {
	if len(f.late) == 0 || f.now().Before(f.lateAt.Add(pollInterval)) {
		return
	}
	f.lateAt = f.now()
	from := f.late[0].Height
	got, err := s.nodes.Blocks(ctx, f.blockVerifier, from, min(f.late[len(f.late)-1].Height+1, from+batchBlocks))
	if err != nil {
		f.log.Debug().Err(err).Msg("failed to fetch the certificates that show that payloads are correctly encoded")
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
		f.log.Warn().Err(err).Msg("failed to store the certificates that show that payloads are correctly encoded")
	}
}
