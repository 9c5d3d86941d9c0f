package proposer

import (
	"context"
	"errors"
	"time"

	"github.com/espresso-avs/espresso/core/mempool/batch"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/epochs"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// This file holds what differs in an epoch with hubs (docs/internals/hubs.md#batches).

// hubsInterval is the time between two checks of the indexer's epoch.
const hubsInterval = 100 * time.Millisecond

var errFromLeaf = errors.New("a leaf must send its transactions with the protocol leaf-submit")

func (p *Proposer) hasHubs(e types.Epoch) bool { return p.cfg.Tables.Hubs(e) != nil }

// isLeaf reports whether this node is a leaf in the current epoch. It then sends nothing to leaders or collectors.
func (p *Proposer) isLeaf() bool { return p.cfg.Tables.Role(p.cfg.Progress.Epoch()) == epochs.RoleLeaf }

// usesLeafPath is like isLeaf, but stays true until a former leaf has checked the transactions that it sent to hubs.
func (p *Proposer) usesLeafPath() bool {
	return p.isLeaf() || p.cfg.HoldsForHubs != nil && p.cfg.HoldsForHubs()
}

// isBlind reports whether this node's index ends before that of the newest hubs starts, or lacks a part of its window.
// A pending transaction could then be in a block that a later leader has not indexed either. After a new draw, only
// a block of that draw shows where the index of its hubs starts.
func (p *Proposer) isBlind() bool {
	now, _ := p.noteHubChange()
	e, indexed := types.Epoch(p.hubChange.Load()), p.cfg.Progress.IndexedHeight()
	if hubs := p.cfg.Tables.Hubs(now); hubs != nil && hubs.Draw() > 0 {
		return !p.cfg.Pool.HasSettledIn(batch.Term(now, hubs.Draw())) || !p.cfg.KnowsWindow(indexed)
	}
	return e > 0 && (indexed+1 < p.cfg.WindowStart(e) || !p.cfg.KnowsWindow(indexed))
}

// noteHubChange returns the current epoch, and whether it or the one before it has hubs. If so, it records that epoch.
func (p *Proposer) noteHubChange() (e types.Epoch, changed bool) {
	e = p.cfg.Progress.Epoch()
	if changed = e > 0 && (p.hasHubs(e) || p.hasHubs(e-1)); changed {
		p.hubChange.Store(uint64(e))
	}
	return e, changed
}

// followHubs releases the transactions of the batches that a change of hubs has expired, until ctx ends. That only
// waits for the last block of the old epoch, because all transactions that were in flight depend on it.
func (p *Proposer) followHubs(ctx context.Context) error {
	ticker := time.NewTicker(hubsInterval)
	defer ticker.Stop()
	for warned := false; ; {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-ticker.C:
		}
		e, changed := p.noteHubChange()
		if changed && p.cfg.Progress.IndexedHeight() >= p.cfg.Params.Last(e-1) {
			p.cfg.Pool.releaseExpired(e)
		}
		if !warned && p.hasHubs(e) && (p.cfg.Buyer != nil || p.cfg.Seller != nil) {
			warned = true
			p.cfg.Log.Warn().Uint64("epoch", uint64(e)).
				Msg("not using the configured block builders, because builders do not work in a network with hubs")
		}
	}
}

// exceptLeaves returns a handler that rejects the requests of leaves. Their transactions must pass a hub's admission
// gate, which divides the backlog among them.
func (r *router) exceptLeaves(serve p2p.Serve) p2p.Serve {
	return func(ctx context.Context, from p2p.Caller, body []byte) ([]byte, error) {
		if com, _ := r.committee(); com != nil && epochs.RoleIn(com, from.Operator) == epochs.RoleLeaf {
			return nil, errFromLeaf
		}
		return serve(ctx, from, body)
	}
}
