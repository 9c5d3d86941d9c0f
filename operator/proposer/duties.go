package proposer

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/espresso-avs/espresso/core/fair"
	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// A duty transaction is one that an operator submits as part of its job, such as a decryption key. It takes the same
// path as any other transaction. Unless that is the operator's own batch (see needsCopies), the operator also sends it
// to the next leaders, which put it first in their blocks. Leaders do not verify it. They give each operator an equal
// turn, so a faulty one gains only its own share.

const (
	maxOperatorDuties = 512 << 10 // The size of one operator's duty transactions that a node holds.
	maxDuties         = 64 << 20  // The size of all duty transactions that a node holds.
	// dutyLifetime is how long a duty transaction has priority. It is still ordered afterward, like any other.
	dutyLifetime = 10 * time.Second
	// The number of views, starting with the current one, whose leaders receive duty transactions.
	dutyLeaders  = 3
	dutyInterval = 25 * time.Millisecond // The shortest time between two requests to a leader.
	// dutyRate is the rate, in bytes per second, of the mempool lane for keys and cut-offs.
	dutyRate = 64 << 10
)

// protoDuties is the protocol for sending duty transactions to a leader. It has the format of protoForward.
var protoDuties = p2p.Protocol{Name: "duties", MaxRequest: forwardHeader + maxOperatorDuties, MaxResponse: 1,
	Timeout: 2 * time.Second, Concurrent: 256, PerPeer: 16, Rate: 100}

type duty struct {
	tx     payload.Transaction
	hash   types.Hash
	at     time.Time
	sentTo []types.Address // The leaders that were sent one of this node's own duty transactions.
}

func (d *duty) cost() int { return len(d.tx.Data) + mempool.Overhead }

// isList reports whether d is a list for fair ordering. Users can cause any number of lists free of charge, so lists
// must not delay or displace an operator's decryption keys and cut-offs.
func (d *duty) isList() bool { return fair.IsList(d.tx.Data) }

// dutyQueues holds the recent duty transactions of each operator, oldest first, but with its lists after all others. It
// is safe for concurrent use.
type dutyQueues struct {
	now func() time.Time

	mu         sync.Mutex // Guards the fields below, and the sentTo of each duty.
	byOperator map[types.Address][]*duty
	bytes      int
	turn       int // Selects the operator that is served first.
}

func newDutyQueues(now func() time.Time) *dutyQueues {
	return &dutyQueues{now: now, byOperator: map[types.Address][]*duty{}}
}

// add queues an operator's duty transactions. It ignores duplicates, and those that exceed a limit. To make space for a
// transaction that is not a list, it evicts the operator's newest lists. It returns false if it ignored a transaction
// because of a limit.
func (q *dutyQueues) add(from types.Address, txs []payload.Transaction) bool {
	hashes := payload.Hashes(txs)
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.bytes+maxOperatorDuties > maxDuties {
		q.remove(q.isOld)
	}
	q.removeFrom(from, q.isOld)
	queue, held, known, firstList := q.byOperator[from], 0, map[types.Hash]bool{}, 0
	for _, d := range queue {
		if held, known[d.hash] = held+d.cost(), true; !d.isList() {
			firstList++
		}
	}
	for i, tx := range txs {
		d := &duty{tx: tx, hash: hashes[i], at: q.now()}
		if known[d.hash] {
			continue
		}
		fits := func() bool { return held+d.cost() <= maxOperatorDuties && q.bytes+d.cost() <= maxDuties }
		for last := len(queue) - 1; !d.isList() && !fits() && last >= firstList; last-- {
			held, q.bytes = held-queue[last].cost(), q.bytes-queue[last].cost()
			queue = slices.Delete(queue, last, last+1)
		}
		if !fits() {
			continue
		}
		if held, q.bytes, known[d.hash] = held+d.cost(), q.bytes+d.cost(), true; d.isList() {
			queue = append(queue, d)
		} else {
			queue, firstList = slices.Insert(queue, firstList, d), firstList+1
		}
	}
	if q.byOperator[from] = queue; len(queue) == 0 {
		delete(q.byOperator, from)
	}
	return !slices.ContainsFunc(hashes, func(h types.Hash) bool { return !known[h] })
}

func (q *dutyQueues) isOld(d *duty) bool { return q.now().Sub(d.at) >= dutyLifetime }

// remove deletes the duty transactions for which done returns true. The caller must hold mu.
func (q *dutyQueues) remove(done func(*duty) bool) {
	for from := range q.byOperator {
		q.removeFrom(from, done)
	}
}

func (q *dutyQueues) removeFrom(from types.Address, done func(*duty) bool) {
	left := slices.DeleteFunc(q.byOperator[from], func(d *duty) bool {
		if !done(d) {
			return false
		}
		q.bytes -= d.cost()
		return true
	})
	if q.byOperator[from] = left; len(left) == 0 {
		delete(q.byOperator, from)
	}
}

// drop deletes the duty transactions that are final.
func (q *dutyQueues) drop(final map[types.Hash]bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.remove(func(d *duty) bool { return final[d.hash] })
}

// pending returns all duty transactions. An operator's next one comes first if the operator has been served the fewest
// bytes.
func (q *dutyQueues) pending() []*duty {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.remove(q.isOld)
	operators := slices.SortedFunc(maps.Keys(q.byOperator), func(a, b types.Address) int {
		return slices.Compare(a[:], b[:])
	})
	var all []*duty
	served := map[*duty]int{}
	q.turn++
	for i := range operators {
		size := 0
		for _, d := range q.byOperator[operators[(i+q.turn)%len(operators)]] {
			size += d.cost()
			all, served[d] = append(all, d), size
		}
	}
	slices.SortStableFunc(all, func(a, b *duty) int { return served[a] - served[b] })
	return all
}

// unsent returns the duty transactions of self that a leader has not been sent yet, and marks them as sent. It first
// deletes those that are no longer pending.
func (q *dutyQueues) unsent(self, leader types.Address, isPending func(types.Hash) bool) (txs []payload.Transaction) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.removeFrom(self, func(d *duty) bool { return q.isOld(d) || !isPending(d.hash) })
	for _, d := range q.byOperator[self] {
		if leader != self && !slices.Contains(d.sentTo, leader) {
			d.sentTo, txs = append(d.sentTo, leader), append(txs, d.tx)
		}
	}
	return txs
}

// SubmitDuty submits a transaction that is part of this operator's job, free of charge. Unless it is a list for fair
// ordering, it goes before the free transactions that wait for this node's next batch. SubmitDuty returns nil if the
// transaction is already pending or final. If the pool is full, the transaction is only sent to leaders, so submit it
// again if it is not final after 10 seconds. The error is a *mempool.Refusal if the transaction is too large, or if
// neither the pool nor this operator's queue of duty transactions has space for it.
func (p *Proposer) SubmitDuty(tx payload.Transaction) error {
	return p.SubmitReservedDuty(tx, mempool.Lane{})
}

// SubmitReservedDuty is like SubmitDuty, for a transaction that the reservation with the given lane has paid for. The
// lane may be zero.
func (p *Proposer) SubmitReservedDuty(tx payload.Transaction, lane mempool.Lane) error {
	// A key or a cut-off may complete a transaction that was reserved at another operator, so it must not wait for this
	// node's backlog. Without a backlog, it can go to a collector, which saves a batch.
	_, pending := p.cfg.Pool.Size()
	if lane.Rate == 0 && !fair.IsList(tx.Data) && (pending >= busyBytes || p.cfg.Pool.goesIntoBatch()) {
		lane = mempool.Lane{Rate: dutyRate} // No reservation has the zero account.
	}
	err := p.cfg.Pool.AddReserved(tx, tx.Hash(), lane)
	var refusal *mempool.Refusal
	if errors.As(err, &refusal) && refusal.Reason == mempool.Decided {
		return nil
	}
	if err != nil && (refusal == nil || refusal.Reason == mempool.TooLarge) {
		return err
	}
	inPool := err == nil || refusal.Reason == mempool.Duplicate
	if inPool && !p.needsCopies(tx) {
		return nil
	}
	if queued := p.duties.add(p.cfg.Self, []payload.Transaction{tx}); !queued && !inPool {
		return err
	}
	notify(p.builder.requestChanged)
	notify(p.dutiesChanged)
	return nil
}

// needsCopies reports whether a duty transaction in the pool must also go to leaders. This node's own batch arrives as
// soon as a copy would, and copies would slow it down. If batches get no certificate, a key must not wait among the
// overdue transactions, because readers drop a ciphertext whose key is late.
func (p *Proposer) needsCopies(tx payload.Transaction) bool {
	return !p.cfg.Pool.goesIntoBatch() || !fair.IsTagged(tx.Data) && p.resender.uncertifiedFor() >= smallCopiesAfter
}

// serveDuties handles a protoDuties request.
func (p *Proposer) serveDuties(_ context.Context, from p2p.Caller, body []byte) ([]byte, error) {
	_, txs, err := decodeForward(body)
	if err != nil {
		return nil, err
	}
	p.duties.add(from.Operator, txs)
	notify(p.builder.requestChanged) // This wakes a leader that is waiting for transactions.
	return []byte{1}, nil
}

// sendDuties sends this node's duty transactions to the upcoming leaders until ctx ends. It does not repeat a failed
// request, because the following leaders also receive the transactions. Leaders of release 0.2.0 reject the requests.
func (p *Proposer) sendDuties(ctx context.Context) error {
	var requests sync.WaitGroup
	defer requests.Wait()
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-p.dutiesChanged:
		}
		sent := false
		for ahead := range dutyLeaders {
			_, leader, known := p.forwarder.leaderAhead(ahead)
			if !known || p.isLeaf() {
				break
			}
			if txs := p.duties.unsent(p.cfg.Self, leader, p.isUndecided); len(txs) > 0 {
				sent = true
				requests.Go(func() {
					_, _ = p.cfg.Network.Request(ctx, leader, protoDuties, encodeForward(types.Slot{}, txs))
				})
			}
		}
		if sent {
			if err := clock.Sleep(ctx, dutyInterval); err != nil {
				return err
			}
		}
	}
}

func (p *Proposer) isUndecided(tx types.Hash) bool {
	return p.cfg.Pool.Waits(tx) || p.cfg.Pool.rejectIfDecided(tx) == nil
}
