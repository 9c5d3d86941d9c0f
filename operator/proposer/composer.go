package proposer

import (
	"context"
	"fmt"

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
	Propose(ancestorHashes []types.Hash, limit int) (*batches.Resolved, []types.Hash, error)
	Ordered(ancestorHashes, txs []types.Hash) ([]bool, error)
	Bytes() int
}

// payloadComposer selects the transactions of a payload from three sources: batches that a quorum has stored,
// transactions that peers forwarded for this view, and the local pool. It skips those that are already in an ancestor
// block. If the batches alone make a large payload, or there are no other transactions, it proposes only references to
// the batches. The leader then uploads no payload data. Other transactions wait for the next leader or go into batches.
type payloadComposer struct {
	limit     int // The maximum payload size in bytes.
	pool      *Pool
	forwarded *forwardedTransactions
	batches   reliableMempool
	buyer     Buyer      // Nil if no builders are configured.
	past      *pastViews // It may be nil.
	// collect tries to put transactions into this node's next batch. It may be nil.
	collect   func([]payload.Transaction, []types.Hash) bool
	parts     func(types.Epoch, *batches.Resolved) []store.Part
	ancestors func(context.Context, []hotshot.Store) (ancestorHashes []types.Hash, known bool, err error)
	// shareLimit returns the size of a payload that this node can upload in time, if its links are slow. It may be nil.
	shareLimit func() (limit int, slow bool)
}

// forwardedTurn is the interval, in views, at which forwarded transactions go before builders and large batches.
const forwardedTurn = 8

// isForwardedTurn reports whether forwarded transactions have priority in a view. Their sender may be unable to create
// batches, so they could otherwise wait for as long as the load lasts. It is never the builders' turn.
func isForwardedTurn(s types.Slot) bool { return s.View%forwardedTurn == 6 }

// CertifiedBytes implements Composer.
func (c *payloadComposer) CertifiedBytes() int { return c.batches.Bytes() }

// Compose implements Composer.
func (c *payloadComposer) Compose(ctx context.Context,
	r *hotshot.BuildPayload) (d *Payload, settled bool, err error) {
	ancestorHashes, known, err := c.ancestors(ctx, r.Undecided)
	if err != nil || !known {
		return nil, false, err
	}
	certified, _, err := c.batches.Propose(ancestorHashes, c.limit)
	if err != nil {
		return nil, false, err
	}
	if certified != nil { // An overdue transaction can arrive on both paths.
		c.forwarded.discard(r.Slot, certified.Txs)
	}
	if isForwardedTurn(r.Slot) && c.forwarded.has(r.Slot) && (certified == nil || len(certified.Data) >= largePayload) {
		if d, err = c.composeMixed(r.Slot, ancestorHashes, nil); d != nil || err != nil {
			return d, true, err
		}
	}
	if certified == nil || isBuildersTurn(r.Slot) {
		if d := c.buyPayload(ctx, r, ancestorHashes); d != nil {
			return d, true, nil
		}
	}
	if certified != nil && (len(certified.Data) >= largePayload || !c.forwarded.has(r.Slot) && !c.pool.ready()) {
		// On slow links, almost every payload consists of batches. A node outside the committee cannot create any, so
		// the leader batches its transactions for it.
		if txs, hashes := c.forwarded.take(r.Slot); c.collect != nil {
			c.collect(txs, hashes)
		}
		return &Payload{data: certified.Data, table: certified.Table, txs: certified.Txs, refs: certified.Refs,
			parts: c.parts(r.Slot.Epoch, certified), moreBatches: true}, true, nil
	}
	d, err = c.composeMixed(r.Slot, ancestorHashes, certified)
	return d, true, err
}

// composeMixed packs as many transactions as fit into one payload. If one that a peer forwarded does not fit, that peer
// holds it back until the view is over, and then treats it as pending again. Peers control what they forward, so no
// input may make the build fail.
func (c *payloadComposer) composeMixed(slot types.Slot, ancestorHashes []types.Hash,
	certified *batches.Resolved) (*Payload, error) {
	p := payloadPacker{capacity: c.limit, rows: map[types.NamespaceID]bool{}, seen: map[types.Hash]bool{}}
	if certified != nil {
		i := 0
		for tx := range payload.All(certified.Data, certified.Table) {
			p.add(tx, certified.Txs[i])
			i++
		}
	}
	forwarded, forwardedHashes := c.forwarded.take(slot)
	// Local transactions go first, because peers may forward more than fits.
	txs, hashes := c.pool.take(slot, max(p.capacity-totalSize(forwarded), p.capacity/2))
	txs, hashes = append(txs, forwarded...), append(hashes, forwardedHashes...)
	ordered, err := c.batches.Ordered(ancestorHashes, hashes)
	if err != nil {
		return nil, err
	}
	budget := c.limit
	if c.shareLimit != nil {
		budget, _ = c.shareLimit()
	}
	for i, taken := range ordered {
		switch {
		case taken:
		// A transaction that is larger than the budget may make its view fail, so only a few views try it.
		case c.limit-p.capacity+txs[i].Size() <= budget,
			len(p.txs) == 0 && (isForwardedTurn(slot) || !slot.Era.Steady()):
			p.add(txs[i], hashes[i])
		case txs[i].Size() > budget && c.collect != nil:
			c.collect(txs[i:i+1], hashes[i:i+1])
		}
	}
	if len(p.txs) == 0 {
		c.forwarded.reopenSlot(slot) // This leader is still waiting for transactions.
		return nil, nil
	}
	data, table, hashes, err := payload.BuildHashed(p.txs, p.hashes, c.limit)
	if err != nil {
		return nil, fmt.Errorf("build payload: %w", err)
	}
	return &Payload{data: data, table: table, txs: hashes, moreBatches: certified != nil}, nil
}

func totalSize(txs []payload.Transaction) (sum int) {
	for _, tx := range txs {
		sum += tx.Size()
	}
	return sum
}

// payloadPacker collects the transactions of a payload within the size and count limits.
type payloadPacker struct {
	capacity int
	rows     map[types.NamespaceID]bool
	seen     map[types.Hash]bool
	txs      []payload.Transaction
	hashes   []types.Hash
}

// add appends a transaction if it fits and is not a duplicate. A client may have submitted it to two operators.
func (p *payloadPacker) add(tx payload.Transaction, hash types.Hash) {
	if tx.Size() > p.capacity || len(p.txs) == payload.MaxTransactions || p.seen[hash] || !p.rows[tx.Namespace] &&
		len(p.rows) == types.MaxNamespaces {
		return
	}
	p.capacity -= tx.Size()
	p.rows[tx.Namespace], p.seen[hash] = true, true
	p.txs, p.hashes = append(p.txs, tx), append(p.hashes, hash)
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
