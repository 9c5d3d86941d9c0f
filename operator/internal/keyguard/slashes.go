package keyguard

import (
	"context"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/internal/eth/convictions"
	"github.com/espresso-avs/espresso/internal/eth/ethlogs"
	"github.com/espresso-avs/espresso/internal/health/incident"
	"github.com/espresso-avs/espresso/slashing/evidence"
)

// Convictions reads the slashes of one operator by this AVS. convictions.Reader implements it.
type Convictions interface {
	Key(ctx context.Context, at types.L1Ref) (key types.Hash, joined uint64, err error)
	Between(ctx context.Context, from, to uint64, at types.L1Ref) ([]convictions.Conviction, error)
}

// slashWatcher finds the slashes of this node's key in finalized L1 blocks, because a reporter can take evidence to
// Ethereum without showing it to any node.
type slashWatcher struct {
	guard  *Guard
	source Convictions
	next   uint64 // The first L1 block that has not been read.
	// slashed is the slashed fraction at the last time that the stop file recorded a cleared block.
	slashed float64
	// uncleared is set if a slash was found since that time.
	uncleared bool
}

// WatchSlashes passes the slashes of this node's key to Run, until ctx ends. slashedPart returns the operator's slashed
// fraction, and the block at which it was read. No logs are read for an operator that no AVS has ever slashed.
func (g *Guard) WatchSlashes(ctx context.Context, source Convictions, slashedPart func() (float64, types.L1Ref),
	every time.Duration) error {
	w := &slashWatcher{guard: g, source: source}
	for {
		slashed, at := slashedPart()
		if slashed == 0 {
			w.next = at.Number
		} else if err := w.check(ctx, slashed, at); err != nil && ctx.Err() == nil {
			g.cfg.Log.Warn().Err(err).Msg("failed to check whether this AVS has slashed the node's key")
		}
		interval := every
		if at.Number == 0 { // The first read is still in progress.
			interval = min(interval, suspectPoll)
		}
		if err := clock.Sleep(ctx, interval); err != nil {
			return err
		}
	}
}

// check reads the slashes up to the block at. If none of them has stopped the node, it records that for
// `espresso operator status`.
func (w *slashWatcher) check(ctx context.Context, slashed float64, at types.L1Ref) error {
	g := w.guard
	if w.next <= at.Number {
		key, joined, err := w.source.Key(ctx, at)
		if err != nil || key != g.cfg.Key.Hash() {
			return err
		}
		if err := w.read(ctx, joined, at); err != nil {
			return err
		}
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.latest != nil || !w.uncleared && slashed == w.slashed {
		return nil
	}
	err := g.cfg.Files.UpdateStop(func(s *incident.Stop) { s.Cleared = max(s.Cleared, at.Number) })
	if err == nil {
		w.slashed, w.uncleared = slashed, false
	}
	return err
}

// read passes on the unread slashes since the operator joined, but at most those of one slashable window. It skips the
// oldest blocks if the providers have pruned their logs.
func (w *slashWatcher) read(ctx context.Context, joined uint64, at types.L1Ref) error {
	from := max(w.next, joined, at.Number-min(at.Number, w.guard.cfg.Window))
	found, first, err := ethlogs.Newest(ctx, from, at.Number, func(from, to uint64) ([]convictions.Conviction, error) {
		return w.source.Between(ctx, from, to, at)
	})
	for _, c := range found {
		rank := c.Slot.Rank()
		if rank.View == types.ViewEra {
			rank.View = 0 // The log does not show when the timeout of a whole era was signed.
		}
		s := w.guard.newSuspect(c.ID, evidence.Kind(c.Kind), c.Slot, rank)
		s.L1Block, w.uncleared = c.L1Block, true
		w.guard.noteSuspect(s)
	}
	// Every provider has the recent logs, so a failure to read those is temporary.
	if err == nil || first+ethlogs.Recent <= at.Number+1 {
		w.next = at.Number + 1
	}
	return err
}
