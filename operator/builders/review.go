package builders

import (
	"context"

	"github.com/espresso-avs/espresso/core/types"
)

// maxReviews limits the number of payloads that are queued for ReviewUnsold.
const maxReviews = 16

// queueReview withholds a payload's transactions from offers until ReviewUnsold has checked whether they are already in
// the chain. It returns false if the queue is full. The caller must hold mu.
//
// If a leader downloads a payload and does not use it, its view has usually timed out. Two such payloads in a row
// suggest that they contain a transaction that is already in the chain.
func (b *Builder) queueReview(p *offeredPayload) bool {
	select {
	case b.toReview <- p:
	default:
		return false
	}
	b.unsold = 0
	delete(b.offered, p.slot)
	b.pool.Release(p.slot, p.hashes)
	b.pool.MarkBatched(p.hashes)
	return true
}

// ReviewUnsold waits for a payload that leaders claimed but did not use. It calls decided for each transaction, drops
// those that are already in the chain, and returns the others to the pool. Without this, one old transaction would make
// leaders reject every payload. If decided fails, the unchecked transactions return to the pool, and are reviewed again
// if they remain unsold.
func (b *Builder) ReviewUnsold(ctx context.Context, decided func(context.Context, types.Hash) (bool, error)) error {
	var p *offeredPayload
	select {
	case <-ctx.Done():
		return ctx.Err()
	case p = <-b.toReview:
	}
	var old []types.Hash
	for _, h := range p.hashes {
		there, err := decided(ctx, h)
		if err != nil {
			break
		}
		if there {
			old = append(old, h)
		}
	}
	b.mu.Lock()
	b.pool.Reclaim(p.hashes)
	b.bundles = append(p.bundles, b.bundles...)
	b.mu.Unlock()
	b.DropOrdered(old)
	return nil
}
