package operator

import (
	"context"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/internal/eth/convictions"
	"github.com/espresso-avs/espresso/internal/eth/ethlogs"
	"github.com/espresso-avs/espresso/internal/health/incident"
	"github.com/espresso-avs/espresso/slashing/evidence"
)

// convictionReader reads the slashes of one operator by this AVS. convictions.Reader implements it.
type convictionReader interface {
	Key(ctx context.Context, at types.L1Ref) (key types.Hash, joined uint64, err error)
	Between(ctx context.Context, from, to uint64, at types.L1Ref) ([]convictions.Conviction, error)
}

// convictionSource is an L1 that has the slasher contracts. The Ethereum type implements it.
type convictionSource interface {
	convictionsOf(operator types.Address) convictionReader
}

var _ convictionSource = Ethereum{}

func (e Ethereum) convictionsOf(operator types.Address) convictionReader {
	return convictions.Reader{Chain: e.Chain, Deployment: e.deployment, Operator: operator}
}

// slashWatcher finds the slashes of this node's key in finalized L1 blocks, because a reporter can take evidence to
// Ethereum without showing it to any node.
type slashWatcher struct {
	n      *Node
	source convictionReader
	next   uint64 // The first L1 block that has not been read.
	// slashed is the slashed fraction at the last time that the stop file recorded a cleared block.
	slashed float64
	// uncleared is set if a slash was found since that time.
	uncleared bool
}

// watchOwnSlashes passes the slashes of this node's key to watchOwnEvidence, until ctx ends. It reads no logs for an
// operator that no AVS has ever slashed.
func (n *Node) watchOwnSlashes(ctx context.Context) error {
	source, ok := n.deps.L1.(convictionSource)
	if !ok {
		return nil
	}
	w := &slashWatcher{n: n, source: source.convictionsOf(n.self)}
	for {
		slashed, at := n.operatorMetrics.SlashedPart()
		if slashed == 0 {
			w.next = at.Number
		} else if err := w.check(ctx, slashed, at); err != nil && ctx.Err() == nil {
			n.deps.Log.Warn().Err(err).Msg("failed to check whether this AVS has slashed the node's key")
		}
		interval := n.cfg.P2P.Refresh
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
	g := w.n.guard
	if w.next <= at.Number {
		key, joined, err := w.source.Key(ctx, at)
		if err != nil || key != w.n.signer.Public().Hash() {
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
	err := g.files.UpdateStop(func(s *incident.Stop) { s.Cleared = max(s.Cleared, at.Number) })
	if err == nil {
		w.slashed, w.uncleared = slashed, false
	}
	return err
}

// read passes on the unread slashes since the operator joined, but at most those of one slashable window. It skips the
// oldest blocks if the providers have pruned their logs.
func (w *slashWatcher) read(ctx context.Context, joined uint64, at types.L1Ref) error {
	from := max(w.next, joined, at.Number-min(at.Number, w.n.deps.Start.Window))
	found, first, err := ethlogs.Newest(ctx, from, at.Number, func(from, to uint64) ([]convictions.Conviction, error) {
		return w.source.Between(ctx, from, to, at)
	})
	for _, c := range found {
		rank := c.Slot.Rank()
		if rank.View == types.ViewEra {
			rank.View = 0 // The log does not show when the timeout of a whole era was signed.
		}
		s := w.n.newSuspect(c.ID, evidence.Kind(c.Kind), c.Slot, rank)
		s.L1Block, w.uncleared = c.L1Block, true
		w.n.noteSuspect(s)
	}
	// Every provider has the recent logs, so a failure to read those is temporary.
	if err == nil || first+ethlogs.Recent <= at.Number+1 {
		w.next = at.Number + 1
	}
	return err
}
