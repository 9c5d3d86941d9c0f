package resumption

import (
	"context"
	"sync"
	"time"

	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/eth/renewal"
)

// renewalTimeout limits the requests for a renewed statement.
const renewalTimeout = 30 * time.Second

// Source is an L1 that provides the values of a renewed statement.
type Source interface {
	Number(ctx context.Context, number uint64) (types.L1Ref, error)
	LatestAnchor(ctx context.Context) (*registry.Anchor, error)
}

// tableRenewer gives a Resume statement a recent L1 block, if the operator has approved that (see package renewal).
// The requester chooses nothing, so all nodes that have the approval sign the same statement.
type tableRenewer struct {
	file      string
	window    uint64
	params    types.Params
	l1        Source              // Nil if the node's L1 has no light client.
	finalized func() *types.L1Ref // Returns nil until a finalized block is known.

	mu     sync.Mutex // Guards latest, and is held while L1 is read, so that public requests cannot multiply reads.
	latest renewalPoint
}

// renewalPoint is what a renewed statement takes from L1.
type renewalPoint struct {
	seenAt types.L1Ref       // The node's finalized L1 block when the point was read.
	l1     types.L1Ref       // The L1 block to name.
	posted registry.Finality // The light client's latest block.
}

// renew returns s unchanged unless both of its tables need a renewal and have the approval. nextReadAt is the L1 block
// of the second table. A renewal also raises the height to the light client's, because the contract rejects a lower
// one. It then names the light client's block, and the caller must set the tree root.
func (r *tableRenewer) renew(ctx context.Context, s types.Resume, nextReadAt uint64) (types.Resume, error) {
	finalized := r.finalized()
	if r.l1 == nil || finalized == nil || !renewal.IsNeeded(r.window, max(s.L1.Number, nextReadAt), finalized.Number) {
		return s, nil
	}
	approval, err := renewal.Load(r.file)
	if err != nil || !approval.Covers(s, finalized.Number) {
		return s, err
	}
	point, err := r.read(ctx, *finalized)
	if err != nil {
		return s, err
	}
	s.L1, s.Height = point.l1, min(max(s.Height, point.posted.Height), r.params.Last(s.Epoch))
	if s.Height == point.posted.Height {
		s.Block = point.posted.Block
	}
	return s, nil
}

// postedInNextEpoch returns the light client's latest block if it is in the epoch after this node's tip, and the chain
// has fixed the tables for a renewal there. It needs no approval, because the operator approves the tables that the
// statement names.
func (r *tableRenewer) postedInNextEpoch(ctx context.Context, a *hotshot.Agenda) (registry.Finality, bool) {
	finalized := r.finalized()
	if r.l1 == nil || finalized == nil || a.After.Table.IsZero() ||
		!renewal.IsNeeded(r.window, max(a.Next.L1.Number, a.After.L1.Number), finalized.Number) {
		return registry.Finality{}, false
	}
	point, err := r.read(ctx, *finalized) // If a renewal is approved, renew reports the error.
	return point.posted, err == nil && r.params.EpochOf(point.posted.Height) == a.Next.Epoch
}

func (r *tableRenewer) read(ctx context.Context, finalized types.L1Ref) (renewalPoint, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.latest.seenAt == finalized {
		return r.latest, nil
	}
	// A peer's request may time out first. The read continues, so that the next request finds its result.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), renewalTimeout)
	defer cancel()
	anchor, err := r.l1.LatestAnchor(ctx)
	if err != nil {
		return renewalPoint{}, err
	}
	named, err := r.l1.Number(ctx, renewal.L1Block(r.window, r.params.RootLag, finalized.Number))
	if err != nil {
		return renewalPoint{}, err
	}
	r.latest = renewalPoint{seenAt: finalized, l1: named, posted: anchor.Finality}
	return r.latest, nil
}
