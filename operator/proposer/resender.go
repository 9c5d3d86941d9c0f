package proposer

import (
	"context"
	"time"

	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/internal/capacity"
)

const (
	// resendBytes is how much a node resends to the leader of one view, unless a single transaction is larger.
	resendBytes = 96 << 10
	// resendPass is the shortest time after which a node starts again with its oldest overdue transaction.
	resendPass = time.Second
	// resendInterval is the time between two checks for overdue transactions.
	resendInterval = 100 * time.Millisecond
)

// resender sends copies of overdue transactions to one leader after another, until they are final. Ordering then needs
// nothing but consensus and one leader that is up to date. The transactions also stay on their usual path, because
// Rule R7(c) only protects certified batches. No copy is ordered twice, because a leader skips the transactions of its
// block's ancestors.
type resender struct {
	forwarder *forwarder
	own       *forwardedTransactions // Receives the transactions if this node is the leader.
	// uncertifiedFor returns how long this node's batches have been getting no certificate.
	uncertifiedFor func() time.Duration
	link           capacity.Meter
	isLeaf         func() bool // Reports whether this node's transactions go through its hubs. It may be nil.

	// Only the goroutine of run accesses these fields.
	lastSlot  types.Slot
	misses    int    // The failed requests since there last were no overdue transactions.
	next      uint64 // The arrival number with which the current pass continues.
	passEnd   uint64 // The arrival number that the current pass must reach.
	passBegan time.Time
}

// run resends overdue transactions until ctx ends.
func (r *resender) run(ctx context.Context) error {
	ticker := time.NewTicker(resendInterval)
	defer ticker.Stop()
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-ticker.C:
			r.resend(ctx)
		}
	}
}

// resend sends the next overdue transactions to an upcoming leader, at most once per view.
func (r *resender) resend(ctx context.Context) {
	pool, now := r.forwarder.pool, r.forwarder.now()
	after := overdueAfter + r.uploadGrace()
	before, found := pool.markOverdue(now, after, r.batchesFail())
	if !found || r.isLeaf != nil && r.isLeaf() {
		r.misses = 0
		return
	}
	// After a failure, aim further ahead, because the upload may take longer than a view.
	slot, leader, known := r.forwarder.leaderAhead(1 + r.misses%(maxForwardViews-1))
	if !known || slot == r.lastSlot {
		return
	}
	if r.next >= r.passEnd && now.Sub(r.passBegan) >= resendPass {
		r.next, r.passEnd, r.passBegan = 0, before, now
	}
	from := r.next
	if isForwardedTurn(slot) {
		from = 0 // This may be the only leader that has space for the oldest transaction.
	}
	txs, next := pool.peekOverdue(slot, from, now)
	if len(txs) > 0 {
		if r.lastSlot = slot; !r.send(ctx, slot, leader, txs) {
			r.misses++
			return
		}
	}
	r.next = max(r.next, next)
}

// batchesFail reports whether this node has waited long enough for a certificate. It waits less with a small backlog,
// whose copies cost its uplink little.
func (r *resender) batchesFail() bool {
	after := overdueAfter
	if _, pending := r.forwarder.pool.Size(); pending <= smallBacklog {
		after = smallCopiesAfter
	}
	return r.uncertifiedFor() >= after+r.uploadGrace()
}

// uploadGrace returns how long a slow uplink needs for all three rounds of the next batch. A copy for a leader would
// take the uplink away from that batch.
func (r *resender) uploadGrace() time.Duration {
	_, pending := r.forwarder.pool.Size()
	return min(3*capacity.For(r.link, 1).TwoHopTime(min(pending, maxForwardBytes)), maxUploadGrace)
}

// send reports whether the leader has accepted the transactions for its view.
func (r *resender) send(ctx context.Context, slot types.Slot, leader types.Address, txs []payload.Transaction) bool {
	if leader == r.forwarder.self {
		return r.own.add(slot, txs)
	}
	response, err := r.forwarder.requester.Request(ctx, leader, protoForward, encodeForward(slot, txs))
	return err == nil && len(response) == 1 && response[0] == 1
}

// leaderAhead returns the view that is the given number of views ahead, and its leader. If that leader is not known
// yet, it returns the last view whose leader is.
func (f *forwarder) leaderAhead(views int) (types.Slot, types.Address, bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	slot := types.Slot{Epoch: f.view.Epoch, Era: f.view.Era,
		View: f.view.View + types.View(max(0, min(views, len(f.leaders)-1)))}
	leader, known := f.leader(slot)
	return slot, leader, known
}
