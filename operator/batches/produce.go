package batches

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/core/mempool/batch"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
)

// produce creates batches from the mempool until ctx ends. It creates one immediately after an idle period, and
// otherwise at most one per Linger.
func (ex *Exchange) produce(ctx context.Context, group *errgroup.Group) error {
	pace, gathered := time.NewTimer(0), time.NewTimer(0)
	defer pace.Stop()
	defer gathered.Stop()
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-pace.C:
		}
		ex.resumeCertifying(ctx, group)
		made, gather, err := ex.makeBatch(ctx, group)
		if err != nil {
			return err
		}
		if gather > 0 {
			gathered.Reset(gather)
		}
		if !made {
			select {
			case <-ctx.Done():
				return ctx.Err()
			case <-ex.cfg.Filled:
			case <-ex.freed:
			case <-gathered.C:
			}
		}
		pace.Reset(ex.cfg.Linger)
	}
}

// resumeCertifying resumes the work on this node's batches from before a restart. It collects the signatures for those
// without a certificate, and announces the certificates of the others. A batch of a later draw of hubs waits until the
// node has entered that draw again.
func (ex *Exchange) resumeCertifying(ctx context.Context, group *errgroup.Group) {
	ex.mu.Lock()
	var list []storedBatch
	ex.restored = slices.DeleteFunc(ex.restored, func(k storedBatch) bool {
		_, draw := batch.SplitTerm(k.batch.Author.Epoch)
		if draw > 0 && batch.Precedes(ex.epoch, k.batch.Author.Epoch) {
			return false
		}
		list = append(list, k)
		return true
	})
	ex.mu.Unlock()
	for _, k := range list {
		com, err := ex.acceptingCommittee(k.batch.Author.Epoch)
		if err != nil {
			continue // the batch expires with its epoch
		}
		if self, ok := com.Index(ex.cfg.Self); !ok || self != k.batch.Author.Operator {
			continue // only the author collects signatures
		}
		group.Go(func() error {
			if k.cert == nil {
				return ex.certify(ctx, com, k.digest, k.batch, k.batch.Encode())
			}
			ex.announceRestored(ctx, com, k.batch.Author.Operator, k.cert)
			return nil
		})
	}
}

// makeBatch creates a batch if there are transactions and the limits allow it, and reports whether it did. It waits if
// too many of this node's batches are uncertified. The result gather is how long a partial batch may be held back next.
func (ex *Exchange) makeBatch(ctx context.Context, group *errgroup.Group) (made bool, gather time.Duration, err error) {
	e, ok := ex.current()
	com, known := ex.cfg.Committees.Committee(e)
	if !ok || !known {
		return false, 0, nil
	}
	self, member := com.Index(ex.cfg.Self)
	author := batch.Author{Epoch: e, Operator: self}
	if !member || ex.hasBacklog(author) {
		return false, 0, nil
	}
	if ex.usesTwoHops(com) {
		return ex.makeTwoHopBatch(ctx, group, com, author)
	}
	if ex.canWait(author) && !ex.cfg.Pool.Fills(ex.cfg.Bytes, batch.MaxTxs) {
		return false, 0, nil
	}
	select {
	case ex.making <- struct{}{}:
	case <-ctx.Done():
		return false, 0, ctx.Err()
	}
	txs, hashes := ex.cfg.Pool.Lend(ex.cfg.Bytes, batch.MaxTxs)
	b, digest, encoded, err := ex.compose(com.Protocol(), author, txs, hashes)
	if b == nil || err != nil {
		<-ex.making
		return false, 0, err
	}
	group.Go(func() error {
		defer func() { <-ex.making }()
		return ex.certify(ctx, com, digest, b, encoded)
	})
	return true, ex.cfg.Gather, nil
}

// hasBacklog reports whether so many of this node's batches await inclusion that another would cost every operator a
// write without being included sooner. If other operators also have many waiting, a third of the limit is enough to
// fill this node's part of each block, and waiting makes batches larger. Their batches alone never stop this node,
// because that would make its users wait the longest.
func (ex *Exchange) hasBacklog(a batch.Author) bool {
	ex.mu.Lock()
	defer ex.mu.Unlock()
	own, bound := ex.pool.Backlog(a), ex.cfg.Backlog
	return own >= bound || 3*own >= bound && ex.pool.CertifiedBytes()-own >= 2*bound
}

// canWait reports whether a partial batch should be held back. That is the case if this node has a pending batch, and
// either created it recently or leaders have more than they can order. The next batch is then sent when it is full, or
// when the pending one is final.
//
// This avoids a feedback loop. Small batches cost as many signatures, pairings and fsyncs as large ones, which slows
// the chain, so nodes accept fewer transactions and batches get even smaller.
func (ex *Exchange) canWait(a batch.Author) bool {
	ex.mu.Lock()
	defer ex.mu.Unlock()
	return ex.pool.Backlog(a) > 0 && (time.Since(ex.composed) < ex.cfg.Gather ||
		ex.pool.CertifiedBytes() >= ex.cfg.Backlog)
}

// compose builds and stores a batch of transactions that the mempool has lent. The batch is nil if there are no
// transactions or this node's quota is full.
func (ex *Exchange) compose(p types.Protocol, a batch.Author, txs []payload.Transaction,
	hashes []types.Hash) (b *batch.Batch, digest types.Hash, encoded []byte, err error) {
	txs, hashes = ex.fitNamespaces(txs, hashes)
	if len(txs) == 0 {
		return nil, digest, nil, nil
	}
	ex.mu.Lock()
	ex.composed = time.Now()
	if ex.awaitingSince.IsZero() {
		ex.awaitingSince = ex.composed
	}
	ex.seq = max(ex.seq+1, uint64(ex.composed.UnixMicro())) // keeps increasing across restarts
	seq := ex.seq
	ex.mu.Unlock()
	b, err = batch.MakeHashed(p, a, seq, txs, hashes)
	if err != nil {
		return nil, digest, nil, fmt.Errorf("batch of %d transactions: %w", len(txs), err)
	}
	encoded, digest = b.Encode(), b.Digest()
	if err := ex.admit(digest, b, encoded); err != nil {
		var refusal *batch.Refusal
		if errors.As(err, &refusal) { // this node has too many pending batches, so the transactions have to wait
			ex.cfg.Pool.Reclaim(b.Hashes())
			return nil, digest, nil, nil
		}
		return nil, digest, nil, err
	}
	return b, digest, encoded, nil
}

// fitNamespaces filters the lists in place to the number of namespaces that a batch allows, and returns the other
// transactions to the mempool.
func (ex *Exchange) fitNamespaces(txs []payload.Transaction,
	hashes []types.Hash) (fit []payload.Transaction, names []types.Hash) {
	rows := map[types.NamespaceID]bool{}
	fit, names = txs[:0], hashes[:0]
	var back []types.Hash
	for i, tx := range txs {
		if !rows[tx.Namespace] && len(rows) == batch.MaxRows {
			back = append(back, hashes[i])
			continue
		}
		rows[tx.Namespace] = true
		fit, names = append(fit, tx), append(names, hashes[i])
	}
	if len(back) > 0 {
		ex.cfg.Pool.Reclaim(back)
	}
	return fit, names
}

// admit writes a batch to disk and then adds it to the pool. If the pool rejects it, the error is a *batch.Refusal.
func (ex *Exchange) admit(digest types.Hash, b *batch.Batch, encoded []byte) error {
	if err := ex.checkQuota(digest, b); err != nil {
		return err
	}
	if err := ex.disk.put(digest, encoded); err != nil {
		return err
	}
	ex.mu.Lock()
	var err error = &batch.Refusal{Reason: batch.AuthorFull} // An epoch that has just expired has no quota.
	if !batch.Precedes(b.Author.Epoch, ex.first) {
		err = ex.pool.Add(digest, b)
	}
	ex.mu.Unlock()
	var refusal *batch.Refusal
	// concurrent batches have used up the space meanwhile
	if errors.As(err, &refusal) && refusal.Reason != batch.Known {
		return errors.Join(err, ex.disk.drop(digest))
	}
	return err
}

func (ex *Exchange) checkQuota(digest types.Hash, b *batch.Batch) error {
	ex.mu.Lock()
	defer ex.mu.Unlock()
	return ex.pool.CheckRoom(digest, b)
}
