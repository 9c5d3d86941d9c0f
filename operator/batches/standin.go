package batches

import (
	"cmp"
	"slices"
	"time"

	"github.com/espresso-avs/espresso/core/mempool/batch"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
)

// This file expires batches when the hubs change. The new hubs do not have the batches of the previous term, so each
// author submits its transactions again. In case it is offline, a few signers of the certificate do the same later.
// These nodes keep the batch on disk for a while, because the mempool does not survive a restart.

const (
	// standIns is the number of signers that submit a batch's transactions again. It is not all of them, because each
	// has to index the new blocks until its turn has come.
	standIns = 8
	// standInDelay is the time between two of them, and between the author and the first one.
	standInDelay = 2 * time.Second
)

// standIn holds the transactions of another operator's expired batch.
type standIn struct {
	due time.Time
	txs []payload.Transaction
}

// changesHubs reports whether term e or the one before it has hubs.
func (ex *Exchange) changesHubs(e types.Epoch) bool {
	if _, draw := batch.SplitTerm(e); draw > 0 {
		return true
	}
	now, _ := ex.cfg.Committees.Committee(e)
	before, _ := ex.cfg.Committees.Committee(e - min(e, 1))
	return isHubs(now) || isHubs(before)
}

// expireForHubs drops the batches of earlier terms if the current one has changed the hubs, and returns the
// transactions whose turn has come to the mempool. It also deletes the kept batches that are no longer recent, so
// it is called regularly.
func (ex *Exchange) expireForHubs() error {
	e, _ := ex.current()
	changes, oldest := ex.changesHubs(e), types.Epoch(0)
	if changes || ex.keepsExpired() { // Recent reads the store.
		oldest = ex.cfg.Recent()
	}
	ex.mu.Lock()
	var gone []batch.Expired
	if changes && batch.Precedes(ex.first, e) {
		for i := range ex.standIns { // Later hubs would not know which of these transactions are final.
			ex.standIns[i].due = time.Time{}
		}
		ex.scheduleStandIns(e, oldest)
		gone, _ = ex.pool.Expire(e)
		ex.first, ex.awaitingSince = e, time.Time{}
		ex.extraDelay.Store(0)
	}
	var due []payload.Transaction
	ex.standIns = slices.DeleteFunc(ex.standIns, func(s standIn) bool {
		if time.Now().Before(s.due) {
			return false
		}
		due = append(due, s.txs...)
		return true
	})
	obsolete, moves := ex.releaseKept(gone, oldest), len(gone)+len(due) > 0
	if moves {
		ex.requeuing.Add(1)
		defer ex.requeuing.Add(-1)
	}
	ex.mu.Unlock()
	if moves {
		ex.requeue(e, gone, payload.Hashes(due), due)
	}
	return ex.dropBatches(obsolete)
}

func (ex *Exchange) keepsExpired() bool {
	ex.mu.Lock()
	defer ex.mu.Unlock()
	return len(ex.kept) > 0
}

// Holds reports whether there are pending batches, or expired ones whose transactions are not in the mempool yet.
func (ex *Exchange) Holds() bool {
	ex.mu.Lock()
	defer ex.mu.Unlock()
	pending, _, _ := ex.pool.Size()
	return pending > 0 || len(ex.standIns) > 0 || ex.requeuing.Load() > 0
}

// releaseKept returns the expired batches that can be deleted. Those are the given ones that this node does not submit
// again, and any from before the oldest term. The caller must hold the mutex.
func (ex *Exchange) releaseKept(gone []batch.Expired, oldest types.Epoch) (obsolete []types.Hash) {
	for _, g := range gone {
		if _, kept := ex.kept[g.Digest]; !kept {
			obsolete = append(obsolete, g.Digest)
		}
	}
	for digest, e := range ex.kept {
		if batch.Precedes(e, oldest) {
			obsolete = append(obsolete, digest)
			delete(ex.kept, digest)
		}
	}
	return obsolete
}

// scheduleStandIns keeps the transactions of the batches before term e that this node must submit again. The caller
// must hold the mutex.
func (ex *Exchange) scheduleStandIns(e, oldest types.Epoch) {
	digests := ex.pool.Digests()
	slices.SortStableFunc(digests, func(x, y types.Hash) int { // Keep each author's order.
		a, _ := ex.pool.Get(x)
		b, _ := ex.pool.Get(y)
		return cmp.Compare(a.Seq, b.Seq)
	})
	for _, digest := range digests {
		b, cert := ex.pool.Get(digest)
		// A restart can restore batches that had already expired. Unless they are recent, their transactions may be in
		// blocks that this node has omitted as a leaf.
		restored := batch.Precedes(b.Author.Epoch, ex.cfg.Epoch) && ex.changesHubs(ex.cfg.Epoch)
		if !batch.Precedes(b.Author.Epoch, e) || restored && batch.Precedes(b.Author.Epoch, oldest) {
			continue
		}
		if turn, ok := ex.turnFor(b.Author, cert); ok {
			if restored { // Its turn has probably passed.
				turn = 0
			}
			ex.kept[digest] = b.Author.Epoch
			ex.addStandIn(b, time.Duration(turn)*standInDelay)
		}
	}
}

// addStandIn keeps a batch's transactions that are not final for the given time. The caller must hold the mutex.
func (ex *Exchange) addStandIn(b *batch.Batch, delay time.Duration) {
	s := standIn{due: time.Now().Add(delay)}
	for i, h := range b.Hashes() {
		if !ex.pool.Ordered(nil, h) {
			s.txs = append(s.txs, b.Transactions()[i])
		}
	}
	ex.standIns = append(ex.standIns, s)
}

// turnFor returns 0 if this node is a batch's author, and otherwise its position among the signers after the author.
// It returns false if this node is not one of the first standIns. Without a certificate, which a power failure can
// remove, all operators count as signers.
func (ex *Exchange) turnFor(author batch.Author, cert *types.AvailabilityCert) (turn int, ok bool) {
	com, known := ex.cfg.Committees.Committee(author.Epoch)
	if !known {
		return 0, false
	}
	self, member := com.Index(ex.cfg.Self)
	if !member || self == author.Operator {
		return 0, member
	}
	for i := range othersAfter(com, author.Operator) {
		if cert != nil && !cert.Signers.Has(i) {
			continue
		}
		if turn++; i == self || turn == standIns {
			return turn, i == self
		}
	}
	return 0, false
}

// requeue returns the transactions of the batches that have expired in term e, and those in more, to the mempool. It
// adds the orphans first.
func (ex *Exchange) requeue(e types.Epoch, gone []batch.Expired, more []types.Hash, orphans []payload.Transaction) {
	var expired []types.Hash
	for _, g := range gone {
		expired = append(expired, g.Batch.Hashes()...)
	}
	if pool, ok := ex.cfg.Pool.(Requeuer); ok {
		pool.Requeue(e, append(expired, more...), orphans)
	} else {
		ex.cfg.Pool.Reclaim(expired)
		for _, tx := range orphans {
			ex.cfg.Pool.Restore(tx)
		}
	}
	notify(ex.freed)
}
