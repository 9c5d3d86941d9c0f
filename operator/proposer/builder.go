package proposer

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/mempool/batch"
	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/availability"
)

// disperser erasure-codes a payload, and stores it with this node's shares. The other operators' shares are sent before
// or with the proposal. No shares are sent if the payload only references transaction batches that a quorum already
// stores.
type disperser interface {
	Disperse(ctx context.Context, slot types.Slot, d *Payload) (types.Hash, certificateFunc, error)
}

// certificateFunc waits for the DA committee to certify that it stores the full payload, and returns nil if the
// certificate does not arrive before the leader's deadline. The function itself is nil if no certificate was requested.
type certificateFunc func(context.Context) *types.AvailabilityCert

// payloadBuilder fulfills the state machine's requests for a payload (Rule R2). It responds to an urgent request
// immediately, and to any other once there are transactions. If many are pending, it builds the payload in advance.
type payloadBuilder struct {
	pool           *Pool
	poolChanged    <-chan struct{} // Holds a token if the pool may have new transactions.
	batchesChanged <-chan struct{} // Holds a token if batches stored by a quorum may have new transactions.
	forwarded      *forwardedTransactions
	composer       Composer
	disperser      disperser
	minInterval    time.Duration // The minimum time between two non-empty blocks, in which transactions accumulate.
	now            func() time.Time
	selectsLate    func(types.Slot) bool // Reports whether a payload must not be built in advance. It may be nil.
	// viewTime returns the shortest time between two payloads of this node. It may be nil.
	viewTime func(types.Epoch) time.Duration

	request        atomic.Pointer[hotshot.BuildPayload]   // The unanswered request, or nil.
	expected       atomic.Pointer[hotshot.PreparePayload] // The next view that this node leads, until it is prepared.
	lastBuilt      atomic.Pointer[builtPayload]
	requestChanged chan struct{} // Holds a token if request or expected has changed.

	// Only the builder's goroutine accesses these fields.
	lastBuiltAt    time.Time        // When the last non-empty payload was built.
	deliveredAt    time.Time        // When the last payload was delivered, which may have been empty.
	batchesWaiting bool             // Set if batches stored by a quorum may have transactions to order.
	prepared       *preparedPayload // The payload for the next view that this node leads.
}

// preparedPayload is a payload that has been encoded and distributed for an actual or expected request of the state
// machine.
type preparedPayload struct {
	request *hotshot.BuildPayload
	payload hotshot.Payload
	awaitDA certificateFunc
	built   *builtPayload // Nil if the payload is empty.
}

// fits reports whether the payload can be used for request r. Every undecided ancestor must have been known when it was
// built, or it could repeat a transaction. A payload from an external builder is only valid for the parent that it was
// bought for.
func (p *preparedPayload) fits(r *hotshot.BuildPayload) bool {
	if p == nil || p.request.Slot != r.Slot || p.payload.Fee.Signature != nil && p.request.Parent != r.Parent {
		return false
	}
	return !slices.ContainsFunc(r.Undecided, func(b hotshot.Store) bool {
		return !slices.ContainsFunc(p.request.Undecided, func(known hotshot.Store) bool { return known.Hash == b.Hash })
	})
}

// builtPayload identifies a payload and its transactions.
type builtPayload struct {
	commitment types.Hash
	tags       []batch.Tag
}

func newPayloadBuilder(p *Pool, batched <-chan struct{}, g *forwardedTransactions, o Composer, d disperser,
	interval time.Duration, now func() time.Time) *payloadBuilder {
	return &payloadBuilder{pool: p, poolChanged: p.watch(), batchesChanged: batched, forwarded: g, composer: o,
		disperser: d, minInterval: interval, now: now, requestChanged: make(chan struct{}, 1)}
}

// requestPayload records the state machine's request for a payload, replacing any unanswered one.
func (b *payloadBuilder) requestPayload(r hotshot.BuildPayload) {
	b.request.Store(&r)
	notify(b.requestChanged)
}

// expectSlot records the next view that this node leads, replacing any earlier one.
func (b *payloadBuilder) expectSlot(p hotshot.PreparePayload) {
	b.expected.Store(&p)
	notify(b.requestChanged)
}

// run answers the state machine's requests for payloads until ctx ends.
func (b *payloadBuilder) run(ctx context.Context, deliver func(context.Context, hotshot.Event) error) error {
	timer := time.NewTimer(time.Hour)
	defer timer.Stop()
	for {
		wait := time.Hour
		r := b.request.Load()
		if early := b.timeUntilView(r); early > 0 {
			wait = early
		} else if r != nil {
			due, own := b.lastBuiltAt.Add(b.minInterval).Sub(b.now()), b.batchesWaiting || b.pool.ready()
			// Transactions that other operators forwarded do not wait for minInterval, because their senders have
			// already waited for it.
			full := own && due <= 0 || b.forwarded.has(r.Slot)
			if full || r.Urgent || b.prepared.fits(r) {
				if err := b.fulfillRequest(ctx, r, full, deliver); err != nil {
					return err
				}
				continue
			}
			if own {
				wait = due
			}
		} else if p := b.expected.Swap(nil); p != nil {
			if err := b.preparePayload(ctx, p); err != nil {
				return err
			}
			continue
		}
		timer.Reset(wait)
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-b.requestChanged:
			// The new request may have a different parent, so the transaction batches of an abandoned block may need to
			// be ordered again.
			b.batchesWaiting = true
		case <-b.batchesChanged:
			b.batchesWaiting = true
		case <-b.poolChanged:
		case <-b.forwarded.changed:
		case <-timer.C:
		}
	}
}

// timeUntilView returns how long a request, which may be nil, has to wait for viewTime.
func (b *payloadBuilder) timeUntilView(r *hotshot.BuildPayload) time.Duration {
	if r == nil || b.viewTime == nil {
		return 0
	}
	least := b.viewTime(r.Slot.Epoch)
	return min(least, b.deliveredAt.Add(least).Sub(b.now()))
}

// fulfillRequest delivers a payload for r, which may be empty. A request that is not urgent stays open if there is
// nothing to order.
func (b *payloadBuilder) fulfillRequest(ctx context.Context, r *hotshot.BuildPayload, full bool,
	deliver func(context.Context, hotshot.Event) error) error {
	if !b.request.CompareAndSwap(r, nil) {
		return nil // A newer request has replaced r.
	}
	p := b.prepared
	b.prepared = nil
	if !p.fits(r) {
		p = &preparedPayload{payload: hotshot.Payload{Commitment: savoiardi.EmptyCommitment}}
		if full {
			made, settled, err := b.makePayload(ctx, r)
			if err != nil {
				return err
			}
			if made != nil {
				p = made
			} else if !r.Urgent {
				if settled {
					b.request.CompareAndSwap(nil, r)
				} // Otherwise the state machine eventually proposes an empty block on its own.
				return nil
			}
		}
	}
	b.deliveredAt = b.now()
	return deliver(ctx, b.finishPayload(ctx, r, p))
}

// makePayload selects the transactions of a payload, and encodes and distributes it. It returns nil if there is nothing
// to order.
func (b *payloadBuilder) makePayload(ctx context.Context,
	r *hotshot.BuildPayload) (p *preparedPayload, settled bool, err error) {
	d, settled, err := b.composer.Compose(ctx, r)
	b.batchesWaiting = d != nil && d.moreBatches
	if d == nil || err != nil {
		return nil, settled, err
	}
	b.lastBuiltAt = b.now()
	commitment, da, err := b.disperser.Disperse(ctx, r.Slot, d)
	if errors.Is(err, availability.ErrUnknownEpoch) {
		return nil, false, nil // The node has caught up by several epochs since the request.
	}
	if err != nil {
		return nil, false, fmt.Errorf("disperse payload: %w", err)
	}
	if !b.composer.MatchesOffer(d, commitment) {
		return b.makePayload(ctx, r) // Try again. The buyer now skips the builder whose payload was wrong.
	}
	out := hotshot.Payload{Commitment: commitment, Size: uint64(len(d.data)), Namespaces: d.table, Fee: d.fee()}
	return &preparedPayload{r, out, da, &builtPayload{commitment, batch.Tags(d.txs)}}, true, nil
}

// finishPayload completes a prepared payload for request r, and waits for the certificate that the DA committee stores
// it.
func (b *payloadBuilder) finishPayload(ctx context.Context, r *hotshot.BuildPayload,
	p *preparedPayload) hotshot.Payload {
	b.forwarded.take(r.Slot) // It is too late for these transactions, and for any that follow.
	out := p.payload
	out.Slot, out.Parent = r.Slot, r.Parent
	if p.awaitDA != nil {
		out.DA = p.awaitDA(ctx)
	}
	b.lastBuilt.Store(p.built)
	return out
}

// preparePayload builds a view's payload before the state machine requests it, if it is large. A small payload is quick
// to build, and building it later lets it include more transactions.
func (b *payloadBuilder) preparePayload(ctx context.Context, next *hotshot.PreparePayload) error {
	_, waiting := b.pool.Size()
	if waiting+b.forwarded.peek(next.Request.Slot).size+b.composer.CertifiedBytes() < largePayload ||
		b.now().Before(b.lastBuiltAt.Add(b.minInterval)) || b.selectsLate != nil && b.selectsLate(next.Request.Slot) {
		return nil
	}
	p, _, err := b.makePayload(ctx, &next.Request)
	if p != nil {
		b.prepared = p
	}
	return err
}

// selectsLate reports whether a view's payload will probably consist of a few references to batches. It then needs no
// upload and little encoding in advance, and includes more batches if it is built when it is proposed.
func (p *Proposer) selectsLate(s types.Slot) bool {
	sells := (p.cfg.Buyer != nil || p.cfg.Seller != nil) && priorityOf(s) == buildersFirst
	return p.cfg.Batches.TwoHops() && p.cfg.Batches.CertifiedBytes() < 2*batch.MaxBytes && !sells &&
		!p.cfg.Pool.ready() && !p.forwarded.has(s)
}
