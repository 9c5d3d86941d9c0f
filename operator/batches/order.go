package batches

import (
	"context"
	"fmt"

	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/core/mempool/batch"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/store"
)

// Resolved is what references stand for: a payload, its table, and the hashes of its transactions.
type Resolved struct {
	Refs  []batch.Ref
	Data  []byte
	Table []types.Namespace
	Txs   []types.Hash

	batches []*batch.Batch
}

// Propose picks what a leader orders next: certified batches, of at most limit bytes, with nothing that is ordered
// already. above are the blocks of the parent's chain that this node has not told Decide of, the undecided ones as well
// as those that are decided and not yet read: their transactions must have been told with Saw. unseen are those of them
// that were not; as long as there are any, nothing is picked. nil: nothing to order.
func (x *Exchange) Propose(above []types.Hash, limit int) (r *Resolved, unseen []types.Hash, err error) {
	for {
		x.mu.Lock()
		unseen = x.pool.UnknownBlocks(above)
		refs, batches := x.pool.Propose(above, limit)
		heard := x.pool.Unverified(refs)
		x.mu.Unlock()
		if len(refs) == 0 {
			return nil, unseen, nil
		}
		if !x.verifyCertificates(heard) {
			continue
		}
		r = &Resolved{Refs: refs, batches: batches}
		if r.Data, r.Table, r.Txs, err = batch.Merge(refs, batches, limit); err != nil {
			return nil, nil, fmt.Errorf("resolve own references: %w", err)
		}
		if again, err := x.noteDecided(r.Txs); !again || err != nil {
			return r, nil, err
		}
	}
}

// Ordered reports for each transaction whether it is decided or stands in one of the blocks above: for what a leader
// orders beside batches.
func (x *Exchange) Ordered(above, txs []types.Hash) ([]bool, error) {
	out := make([]bool, len(txs))
	x.mu.Lock() // the pool first: it forgets a block once the chain has it
	for i := range txs {
		out[i] = x.pool.Ordered(above, txs[i])
	}
	x.mu.Unlock()
	found, err := x.cfg.Chain.Decided(txs)
	if err != nil {
		return nil, fmt.Errorf("look for a payload's transactions: %w", err)
	}
	decided := make(map[types.Hash]bool, len(found))
	for _, tx := range found {
		decided[tx] = true
	}
	for i := range txs {
		out[i] = out[i] || decided[txs[i]]
	}
	return out, nil
}

// UnknownBlocks are those of the blocks above that nobody told of with Saw.
func (x *Exchange) UnknownBlocks(above []types.Hash) []types.Hash {
	x.mu.Lock()
	defer x.mu.Unlock()
	return x.pool.UnknownBlocks(above)
}

// fetching is how many batches of one proposal are fetched at once.
const fetching = 8

// Resolve gives a voter the payload behind a proposal's references: from its own batches, and the missing ones from the
// proposer or anybody else. The caller compares the payload's commitment with the block's; nothing else makes
// references true. Errors: batch.ErrRefs, ErrNotHere, ctx's.
func (x *Exchange) Resolve(ctx context.Context, e types.Epoch, proposer types.OperatorIndex, refs []batch.Ref,
	limit int) (*Resolved, error) {
	com, ok := x.cfg.Committees.Committee(e)
	if !ok {
		return nil, fmt.Errorf("%w: %d", ErrEpoch, e)
	}
	order := []types.OperatorIndex{proposer}
	for i := range com.N() {
		if to := types.OperatorIndex((int(proposer) + 1 + i) % com.N()); to != proposer {
			order = append(order, to)
		}
	}
	batches := make([]*batch.Batch, len(refs))
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(fetching)
	for i, ref := range refs {
		if batches[i], _ = x.get(ref.Digest); batches[i] == nil {
			group.Go(func() (err error) {
				batches[i], _, err = x.fetch(ctx, e, ref.Digest, order)
				return err
			})
		}
	}
	if err := group.Wait(); err != nil {
		return nil, fmt.Errorf("get the batches of a proposal: %w", err)
	}
	r := &Resolved{Refs: refs, batches: batches}
	var err error
	if r.Data, r.Table, r.Txs, err = batch.Merge(refs, batches, limit); err != nil {
		return nil, err
	}
	return r, nil
}

// Parts are where the bytes of a payload stand in this node's files, durable and in order. nil: not all of them do, as
// some batches came with the proposal or are over.
func (x *Exchange) Parts(r *Resolved) []store.Part {
	places := make([]store.Part, len(r.Refs))
	for i, ref := range r.Refs {
		at, ok := x.disk.transactions(ref.Digest, r.batches[i].Size())
		if !ok {
			return nil
		}
		places[i] = at
	}
	pieces := batch.Pieces(r.Refs, r.batches)
	out := make([]store.Part, len(pieces))
	for i, p := range pieces {
		out[i] = store.Part{File: places[p.Batch].File, At: places[p.Batch].At + int64(p.At), Size: p.Size}
	}
	return out
}

// NoteBlock tells the transactions of a block that is not decided yet: one that this node proposed, resolved or
// retrieved, or whose leader told it; none for an empty block. Without it nothing is proposed on top of the block.
func (x *Exchange) NoteBlock(block types.Hash, txs []batch.Tag) {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.pool.NoteBlock(block, txs)
}

// NoteDecided tells that a block is final, once its transactions stand in the index that Chain reads. Blocks are told
// in order.
func (x *Exchange) NoteDecided(block types.Hash, txs []types.Hash) error {
	x.mu.Lock()
	done := x.pool.NoteDecided(block, txs)
	x.mu.Unlock()
	if len(txs) > 0 {
		x.notifyWatchers()
	}
	return x.dropBatches(done)
}

// Waiting is what the machine counts views for (Rule R7(c)): certified transactions that no decided block has, the
// longest certified first.
func (x *Exchange) Waiting(limit int) ([]types.Hash, error) {
	for {
		x.mu.Lock()
		txs, heard := x.pool.Waiting(limit)
		x.mu.Unlock()
		if !x.verifyCertificates(heard) {
			continue
		}
		if again, err := x.noteDecided(txs); !again || err != nil {
			return txs, err
		}
	}
}

// HasCertified reports whether a certified batch that waits has a transaction: one that is submitted again is a
// duplicate.
func (x *Exchange) HasCertified(tx types.Hash) bool {
	for {
		x.mu.Lock()
		held, heard := x.pool.HasCertified(tx)
		x.mu.Unlock()
		if held || len(heard) == 0 {
			return held
		}
		x.verifyCertificates(heard)
	}
}
