package batches

import (
	"context"
	"fmt"
	"math/rand/v2"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/core/mempool/batch"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/store"
)

// Resolved is the payload that a list of batch references describes, with its namespace table and transaction hashes.
type Resolved struct {
	Refs  []batch.Ref
	Data  []byte
	Table []types.Namespace
	Txs   []types.Hash

	batches []*batch.Batch
}

// Propose builds a leader's next payload from certified batches, and from those that it may propose early. The payload
// has at most limit bytes, and no transaction that is already ordered. The result is nil if there is nothing to order.
//
// The argument above lists the ancestors of the new block that have not been passed to NoteDecided yet. Their
// transactions must have been passed to NoteBlock. Otherwise Propose builds nothing, and returns those blocks in
// unseen.
func (ex *Exchange) Propose(above []types.Hash, limit int) (r *Resolved, unseen []types.Hash, err error) {
	return ex.ProposeIn(types.View(rand.Uint64()), above, limit)
}

// ProposeIn is like Propose for a known view. If blocks are small, the hubs go first in turn, because a transaction
// that needs a whole payload only fits at its start. A round has an odd number of views. Leaders prefer other sources
// in fixed views of every eight, and those must not always be the turns of the same hubs.
func (ex *Exchange) ProposeIn(view types.View, above []types.Hash, limit int) (r *Resolved, unseen []types.Hash,
	err error) {
	term, _ := ex.current()
	com, _ := ex.cfg.Committees.Committee(term)
	size := ex.blockBytes(com)
	for {
		var refs []batch.Ref
		var batches []*batch.Batch
		allow := ex.allowEarly()
		ex.mu.Lock()
		unseen = ex.pool.UnknownBlocks(above)
		if size < limit {
			first := batch.Author{Epoch: term, Operator: types.OperatorIndex(view % types.View(com.N()|1))}
			refs, batches = ex.pool.ProposeSmall(above, size, limit, first, rand.Uint64())
		} else {
			refs, batches = ex.pool.ProposeEarly(above, limit, allow)
		}
		unverified := ex.pool.Unverified(refs)
		ex.mu.Unlock()
		if len(refs) == 0 {
			return nil, unseen, nil
		}
		if !ex.verifyCertificates(unverified) {
			continue
		}
		r = &Resolved{Refs: refs, batches: batches}
		if r.Data, r.Table, r.Txs, err = batch.Merge(refs, batches, limit); err != nil {
			return nil, nil, fmt.Errorf("resolve own references: %w", err)
		}
		if again, err := ex.noteDecided(r.Txs); !again || err != nil {
			ex.noteProposed(refs)
			return r, nil, err
		}
	}
}

// Ordered reports for each transaction whether it is final, or is in one of the undecided ancestor blocks listed in the
// argument above. A leader uses it for transactions that it takes directly from the mempool instead of from batches.
func (ex *Exchange) Ordered(above, txs []types.Hash) ([]bool, error) {
	out := make([]bool, len(txs))
	// Check the pool before the chain's index. The pool forgets a block once the index has it, so the other order could
	// miss a transaction in both.
	ex.mu.Lock()
	for i := range txs {
		out[i] = ex.pool.Ordered(above, txs[i])
	}
	ex.mu.Unlock()
	found, err := ex.cfg.Chain.Decided(txs)
	if err != nil {
		return nil, fmt.Errorf("look up a payload's transactions: %w", err)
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

// UnknownBlocks returns those of the given blocks whose transactions have not been recorded with NoteBlock.
func (ex *Exchange) UnknownBlocks(above []types.Hash) []types.Hash {
	ex.mu.Lock()
	defer ex.mu.Unlock()
	return ex.pool.UnknownBlocks(above)
}

// fetchesPerProposal is the number of batches that Resolve fetches concurrently. A peer rejects more requests.
const fetchesPerProposal = 4

// Resolve rebuilds the payload from a proposal's batch references. It fetches missing batches from the proposer or
// other operators. The references are untrusted, so the caller must compare the payload's commitment with the block's.
// The error can wrap batch.ErrRefs, ErrNotHere, ErrEpoch or the error of ctx. The proposer is an index in the stake
// table, and e is the block's term (see batch.TermOf). A leaf resolves nothing.
func (ex *Exchange) Resolve(ctx context.Context, e types.Epoch, proposer types.OperatorIndex, refs []batch.Ref,
	limit int) (*Resolved, error) {
	com, ok := ex.cfg.Committees.Committee(e)
	if ok {
		proposer, ok = holderIndex(com, proposer)
	}
	if !ok || ex.isLeaf(com) {
		return nil, fmt.Errorf("%w: %d", ErrEpoch, e)
	}
	order := []types.OperatorIndex{proposer}
	for i := range com.N() {
		if to := types.OperatorIndex((int(proposer) + 1 + i) % com.N()); to != proposer {
			order = append(order, to)
		}
	}
	batches, began := make([]*batch.Batch, len(refs)), time.Now()
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(fetchesPerProposal)
	for i, ref := range refs {
		if batches[i], _ = ex.get(ref.Digest); batches[i] == nil {
			group.Go(func() (err error) {
				batches[i], err = ex.obtain(ctx, e, ref.Digest, order, began)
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

// Parts returns the locations of a payload's bytes in this node's synced batch files, in order. It returns nil if a
// batch is not on disk, because it was only fetched for the proposal or has been dropped.
func (ex *Exchange) Parts(r *Resolved) []store.Part {
	places := make([]store.Part, len(r.Refs))
	for i, ref := range r.Refs {
		at, ok := ex.disk.transactions(ref.Digest, r.batches[i].Size())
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

// NoteBlock records the transactions of a block that is not final yet, which are none for an empty block. Propose
// cannot build on a block until this is called. The list can come from this node's own proposal, from the payload, or
// from the description that the leader sent with its proposal.
func (ex *Exchange) NoteBlock(block types.Hash, txs []batch.Tag) {
	ex.mu.Lock()
	defer ex.mu.Unlock()
	ex.pool.NoteBlock(block, txs)
}

// NoteDecided records that a block is final. Call it in chain order, after the block's transactions are in the index
// that Chain reads.
func (ex *Exchange) NoteDecided(block types.Hash, txs []types.Hash) error {
	ex.mu.Lock()
	done := ex.pool.NoteDecided(block, txs)
	ex.mu.Unlock()
	if len(txs) > 0 {
		ex.notifyWatchers()
	}
	return ex.dropBatches(done)
}

// Waiting returns up to limit transactions of certified batches that are not final, oldest first. Consensus detects
// censorship by counting the views in which leaders omit them (rule R7(c) in docs/internals/protocol.md).
func (ex *Exchange) Waiting(limit int) ([]types.Hash, error) {
	for {
		ex.mu.Lock()
		txs, unverified := ex.pool.Waiting(limit)
		ex.mu.Unlock()
		if !ex.verifyCertificates(unverified) {
			continue
		}
		if again, err := ex.noteDecided(txs); !again || err != nil {
			return txs, err
		}
	}
}

// HasCertified reports whether a pending certified batch contains the transaction. If so, submitting it again is a
// duplicate.
func (ex *Exchange) HasCertified(tx types.Hash) bool {
	for {
		ex.mu.Lock()
		held, unverified := ex.pool.HasCertified(tx)
		ex.mu.Unlock()
		if held || len(unverified) == 0 {
			return held
		}
		ex.verifyCertificates(unverified)
	}
}
