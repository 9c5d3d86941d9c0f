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

// Payload is what a payload is made of.
type Payload struct {
	data        []byte
	table       []types.Namespace
	txs         []types.Hash       // of its transactions, in order
	refs        []batch.Ref        // that data resolves from; none: operators get shares
	parts       []store.Part       // where data stands in their files; none: it is written again
	moreBatches bool               // certified batches may have more
	bought      *builders.Purchase // from a builder (buyer.go); nil: this node made it
}

// note is what the leader says beside its proposal.
func (d *Payload) note() batch.Note {
	switch {
	case len(d.refs) > 0:
		return batch.Note{Refs: d.refs}
	case len(d.txs) > batch.MaxTags:
		return batch.Note{} // whoever proposes next reads the payload
	default:
		return batch.Note{Tags: batch.Tags(d.txs)}
	}
}

// reliableMempool is what a leader needs of the reliable mempool; *batches.Exchange is one.
type reliableMempool interface {
	Propose(above []types.Hash, limit int) (*batches.Resolved, []types.Hash, error)
	Ordered(above, txs []types.Hash) ([]bool, error)
	Bytes() int
}

// payloadComposer chooses what a payload holds: what certified batches have, what other operators offered for the slot,
// and what waits here. Nothing that a block below has already. Much of the first kind goes alone, as references: then
// the leader uploads nothing, and the others wait for the next leader or go into batches too.
type payloadComposer struct {
	limit     int // bytes of a payload
	pool      *Pool
	forwarded *forwardedTransactions
	batches   reliableMempool
	market    Buyer // nil: no builders
	parts     func(types.Epoch, *batches.Resolved) []store.Part
	ancestors func(context.Context, []hotshot.Store) (above []types.Hash, known bool, err error)
}

// CertifiedBytes implements composer.
func (o *payloadComposer) CertifiedBytes() int { return o.batches.Bytes() }

// Compose implements composer.
func (o *payloadComposer) Compose(ctx context.Context,
	r *hotshot.BuildPayload) (d *Payload, settled bool, err error) {
	above, known, err := o.ancestors(ctx, r.Undecided)
	if err != nil || !known {
		return nil, false, err
	}
	certified, _, err := o.batches.Propose(above, o.limit)
	if err != nil {
		return nil, false, err
	}
	if certified == nil {
		if d := o.buyPayload(ctx, r, above); d != nil {
			return d, true, nil
		}
	}
	if certified != nil && len(certified.Data) >= largePayload {
		o.forwarded.take(r.Slot)
		return &Payload{data: certified.Data, table: certified.Table, txs: certified.Txs, refs: certified.Refs,
			parts: o.parts(r.Slot.Epoch, certified), moreBatches: true}, true, nil
	}
	d, err = o.composeMixed(r.Slot, above, certified)
	return d, true, err
}

// composeMixed puts everything that has room into one payload; the others are in flight for this slot where they were
// submitted, and wait again once it is over. Peers choose what they offer, so nothing of it may make the payload
// impossible.
func (o *payloadComposer) composeMixed(slot types.Slot, above []types.Hash,
	certified *batches.Resolved) (*Payload, error) {
	p := payloadPacker{room: o.limit, rows: map[types.NamespaceID]bool{}, seen: map[types.Hash]bool{}}
	if certified != nil {
		i := 0
		for tx := range payload.All(certified.Data, certified.Table) {
			p.add(tx, certified.Txs[i])
			i++
		}
	}
	forwarded, forwardedHashes := o.forwarded.take(slot)
	// first, for others may offer more than there is room
	txs, hashes := o.pool.take(slot, max(p.room-totalSize(forwarded), p.room/2))
	txs, hashes = append(txs, forwarded...), append(hashes, forwardedHashes...)
	ordered, err := o.batches.Ordered(above, hashes)
	if err != nil {
		return nil, err
	}
	for i, taken := range ordered {
		if !taken {
			p.add(txs[i], hashes[i])
		}
	}
	if len(p.txs) == 0 {
		o.forwarded.reopenSlot(slot) // this leader waits for some
		return nil, nil
	}
	data, table, hashes, err := payload.BuildHashed(p.txs, p.hashes, o.limit)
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

// payloadPacker is a payload that is being put together.
type payloadPacker struct {
	room   int
	rows   map[types.NamespaceID]bool
	seen   map[types.Hash]bool
	txs    []payload.Transaction
	hashes []types.Hash
}

// add takes a transaction that has room and is not there yet: a client may have submitted it to two operators.
func (p *payloadPacker) add(tx payload.Transaction, hash types.Hash) {
	if tx.Size() > p.room || len(p.txs) == payload.MaxTransactions || p.seen[hash] || !p.rows[tx.Namespace] &&
		len(p.rows) == types.MaxNamespaces {
		return
	}
	p.room -= tx.Size()
	p.rows[tx.Namespace], p.seen[hash] = true, true
	p.txs, p.hashes = append(p.txs, tx), append(p.hashes, hash)
}

// Composer chooses what a payload holds (composer.go). nil: nothing to order. settled is false when that may be
// different in a moment, without news from the pool or the batches.
type Composer interface {
	Compose(ctx context.Context, r *hotshot.BuildPayload) (d *Payload, settled bool, err error)
	// matchesOffer says whether a payload that was dispersed may be proposed: not when a builder sold another payload
	// than it offered.
	MatchesOffer(d *Payload, commitment types.Hash) bool
	NoteDecided(*types.Words) // a block was decided, which may name a builder's fee
	CertifiedBytes() int      // bytes of batches that wait
}
