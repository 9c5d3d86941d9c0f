package proposer

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/mempool/batch"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/batches"
	"github.com/espresso-avs/espresso/operator/builders"
	"github.com/espresso-avs/espresso/operator/store"
)

// Payload holds the transactions that were selected for a block, before they are encoded and distributed.
type Payload struct {
	data  []byte
	table []types.Namespace
	txs   []types.Hash // The transaction hashes, in order.
	// The transaction batches that make up data. If there are none, data is sent in shares.
	refs        []batch.Ref
	parts       []store.Part       // Where the stored batches hold data. If it is empty, data is stored again.
	moreBatches bool               // Set if batches stored by a quorum may have more transactions.
	bought      *builders.Purchase // The purchase from a builder, or nil if this node built the payload.
}

// note returns the batch references or transaction tags (shortened hashes) that the leader sends with its proposal.
func (p *Payload) note() batch.Note {
	switch {
	case len(p.refs) > 0:
		return batch.Note{Refs: p.refs}
	case len(p.txs) > batch.MaxTags:
		return batch.Note{} // There are too many transactions to list, so the next leader has to read the payload.
	default:
		return batch.Note{Tags: batch.Tags(p.txs)}
	}
}

// reliableMempool gives a leader the pending transactions that a quorum has stored in batches. It is implemented by
// *batches.Exchange.
type reliableMempool interface {
	ProposeIn(view types.View, ancestorHashes []types.Hash, limit int) (*batches.Resolved, []types.Hash, error)
	Ordered(ancestorHashes, txs []types.Hash) ([]bool, error)
	Bytes() int
}

// payloadComposer is the Composer of an honest node. Only the goroutine of the payload builder may call Compose.
type payloadComposer struct {
	limit       int // The maximum payload size in bytes.
	largest     int // The size of the largest transaction that the chain allows.
	viewTimeout time.Duration
	pool        *Pool
	forwarded   *forwardedTransactions
	batches     reliableMempool
	duties      *dutyQueues
	buyer       Buyer  // Nil if no builders are configured.
	seller      Seller // Nil if this node sells no space.
	past        *pastViews
	// collect tries to put transactions into this node's next batch.
	collect   func([]payload.Transaction, []types.Hash) bool
	parts     func(types.Epoch, *batches.Resolved) []store.Part
	ancestors func(context.Context, []hotshot.Store) (ancestorHashes []types.Hash, known bool, err error)
	// shareLimit returns the size limit of a payload that is sent in shares, and whether the links are slow.
	shareLimit func() (limit int, slow bool)
	hasHubs    func(types.Epoch) bool // It may be nil.

	sale sale // The last sale.
}

// draft is the state of one call of Compose.
type draft struct {
	packer
	c         *payloadComposer
	request   *hotshot.BuildPayload
	priority  priority
	ancestors []types.Hash
	limit     int  // The size limit, unless the payload consists of references.
	batching  bool // Set if batches are pending on slow links, where uploading them in shares is expensive.
	hubs      bool // Set if every hub needs a copy of a payload without references, so nothing may exceed the limit.

	duties    int               // The number of duty transactions, which are the first in txs.
	paid      int               // The bytes that were sold.
	binding   bool              // Set if paid bundles or an overdue duty forbid replacing the draft.
	certified *batches.Resolved // The batches that selectBatches found, or nil.
}

// CertifiedBytes implements Composer.
func (c *payloadComposer) CertifiedBytes() int { return c.batches.Bytes() }

// Compose implements Composer. It runs the sources in order. Each either adds to the draft or returns the finished
// payload, and skips the transactions of the block's ancestors.
func (c *payloadComposer) Compose(ctx context.Context, r *hotshot.BuildPayload) (*Payload, bool, error) {
	ancestors, known, err := c.ancestors(ctx, r.Undecided)
	if err != nil || !known {
		return nil, false, err
	}
	limit, slow := c.shareLimit()
	d := &draft{packer: newPacker(), c: c, request: r, priority: priorityOf(r.Slot), ancestors: ancestors,
		limit: min(limit, c.limit), batching: slow && c.batches.Bytes() > 0,
		hubs: c.hasHubs != nil && c.hasHubs(r.Slot.Epoch)}
	for _, source := range []func(context.Context) (*Payload, error){
		d.addDuties, d.sellSpace, d.selectBatches, d.favorForwarded, d.buyPayload, d.addBatches, d.addPending,
	} {
		if p, err := source(ctx); p != nil || err != nil {
			return p, err == nil, err
		}
	}
	c.forwarded.reopenSlot(r.Slot) // This leader is still waiting for transactions.
	return nil, true, nil
}

// mayUpload reports whether this view may carry duty transactions and paid data, which are sent in shares.
func (d *draft) mayUpload() bool { return !d.batching || d.priority == buildersFirst }

// mayYield reports whether references to batches may replace the draft. On slow links, a duty transaction that is not
// overdue is ordered at less cost with its batch.
func (d *draft) mayYield() bool { return !d.binding && (d.duties == 0 || d.batching) }

// addDuties adds the duty transactions, up to their part of the payload. One is overdue after half a view timeout.
func (d *draft) addDuties(context.Context) (*Payload, error) {
	duties := d.c.duties.pending()
	if len(duties) == 0 || !d.mayUpload() {
		return nil, nil
	}
	hashes := make([]types.Hash, len(duties))
	for i, duty := range duties {
		hashes[i] = duty.hash
	}
	decided, err := d.c.batches.Ordered(nil, hashes)
	if err != nil {
		return nil, err
	}
	ordered, err := d.c.batches.Ordered(d.ancestors, hashes)
	if err != nil {
		return nil, err
	}
	final := map[types.Hash]bool{}
	for i, duty := range duties {
		final[duty.hash] = decided[i]
		late := d.isPaid() && !d.c.sale.duties[duty.hash] // It could displace a bundle.
		if !ordered[i] && !late && d.add(duty.tx, duty.hash, d.limit/dutyPart, builders.MaxSold) {
			d.binding = d.binding || d.c.duties.now().Sub(duty.at) >= d.c.viewTimeout/2
		}
	}
	d.c.duties.drop(final)
	d.duties = len(d.txs)
	return nil, nil
}

// selectBatches selects batches for all the space that is not sold, so that the payload only omits a certified
// transaction if it is full (Rule R7(c)). On slow links, it leaves them to the next leader instead of uploading them.
func (d *draft) selectBatches(context.Context) (_ *Payload, err error) {
	budget := d.c.limit
	if !d.mayYield() {
		if d.batching {
			return nil, nil
		}
		budget = d.limit - d.paid
	}
	if d.certified, _, err = d.c.batches.ProposeIn(d.request.Slot.View, d.ancestors, budget); d.certified != nil {
		d.c.forwarded.discard(d.request.Slot, d.certified.Txs) // An overdue transaction can arrive on both paths.
	}
	return nil, err
}

// hasLargeBatches reports whether the selected batches are too large to share a payload with other transactions.
func (d *draft) hasLargeBatches() bool {
	return d.certified != nil && len(d.certified.Data) >= min(largePayload, d.limit-d.size)
}

// favorForwarded puts pending transactions before builders and large batches, in the view that has that priority.
func (d *draft) favorForwarded(context.Context) (*Payload, error) {
	if d.priority != forwardedFirst || !d.c.forwarded.has(d.request.Slot) ||
		d.certified != nil && !d.hasLargeBatches() {
		return nil, nil
	}
	if err := d.packPending(); err != nil || !d.mayYield() {
		return nil, err
	}
	return d.build()
}

// addBatches returns a payload of references to the selected batches, if they are large or nothing else is pending.
// The leader then uploads no payload data. Otherwise, it copies their transactions into the draft.
func (d *draft) addBatches(context.Context) (*Payload, error) {
	b, c, slot := d.certified, d.c, d.request.Slot
	if b == nil {
		return nil, nil
	}
	if !d.mayYield() || !d.hasLargeBatches() && (c.forwarded.has(slot) || c.pool.ready()) {
		d.addAll(slices.Collect(payload.All(b.Data, b.Table)), b.Txs, d.limit, 0)
		return nil, nil
	}
	// On slow links, almost every payload consists of batches. A node outside the committee cannot create any, so the
	// leader batches its transactions for it.
	left := c.forwarded.take(slot)
	c.collect(left.txs, left.hashes)
	return &Payload{data: b.Data, table: b.Table, txs: b.Txs, refs: b.Refs, parts: c.parts(slot.Epoch, b),
		moreBatches: true}, nil
}

// addPending fills the rest of the draft with local and forwarded transactions, and returns the payload.
func (d *draft) addPending(context.Context) (*Payload, error) {
	if err := d.packPending(); err != nil {
		return nil, err
	}
	return d.build()
}

// packPending adds as many local and forwarded transactions as fit. The others are pending again after this view.
func (d *draft) packPending() error {
	// Take even what exceeds d.limit, or the payload builder would keep asking for a payload with it.
	pending, err := d.takePending(d.c.forwarded.take(d.request.Slot), d.c.limit-d.size)
	mayExceed := d.priority == forwardedFirst && !d.hubs || !d.request.Slot.Era.Steady()
	var small txList
	for i, tx := range pending.txs {
		switch {
		case tx.Size() <= d.limit:
			small.push(tx, pending.hashes[i])
		// A transaction that exceeds the limit may make its view fail, so only a few views try it.
		case mayExceed && len(d.txs)+len(small.txs) == d.duties:
			d.add(tx, pending.hashes[i], d.c.limit, 0)
		default:
			d.c.collect(pending.txs[i:i+1], pending.hashes[i:i+1])
		}
	}
	d.addAll(small.txs, small.hashes, d.limit, 0)
	return err
}

// takePending takes transactions from the pool for the given space, and returns them followed by the forwarded ones.
// The pool gets at least half of the space, because peers may forward more than fits.
func (d *draft) takePending(forwarded txList, space int) (unordered txList, err error) {
	txs, hashes := d.c.pool.take(d.request.Slot, max(space-forwarded.size, space/2))
	txs, hashes = append(txs, forwarded.txs...), append(hashes, forwarded.hashes...)
	ordered, err := d.c.batches.Ordered(d.ancestors, hashes)
	for i := range ordered {
		if !ordered[i] {
			unordered.push(txs[i], hashes[i])
		}
	}
	return unordered, err
}

// build returns the draft as a payload, or nil if it is empty.
func (d *draft) build() (*Payload, error) {
	if len(d.txs) == 0 {
		return nil, nil
	}
	data, table, hashes, err := payload.BuildHashed(d.txs, d.hashes, d.c.limit)
	if err != nil {
		return nil, fmt.Errorf("build payload: %w", err)
	}
	return &Payload{data: data, table: table, txs: hashes, moreBatches: d.certified != nil || d.batching}, nil
}

// Composer selects the contents of this node's payloads.
type Composer interface {
	// Compose returns the payload for a request, or nil if there is nothing to order. The result settled is false if
	// there may be something to order later even without a notification of new transactions.
	Compose(ctx context.Context, r *hotshot.BuildPayload) (d *Payload, settled bool, err error)
	// MatchesOffer reports whether a payload with the given commitment may be proposed. It returns false if an external
	// builder delivered a different payload than it offered.
	MatchesOffer(d *Payload, commitment types.Hash) bool
	NoteDecided(*types.Words) // Reports a decided block, which may carry a builder's fee.
	CertifiedBytes() int      // Returns the size of the pending batches that a quorum has stored.
}
