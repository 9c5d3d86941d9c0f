package proposer

import (
	"time"

	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
)

// This file finds the overdue transactions of a Pool, which are those whose usual path has failed. For example, their
// batch gets no certificate, or the leaders have missed that certificate.

const (
	// overdueAfter is how long the oldest transaction may stay the same, or this node's batches may get no certificate.
	// Age alone does not count, because sending a long but moving backlog twice would make an overload worse.
	overdueAfter = 8 * time.Second
	// smallCopiesAfter is how long this node's batches may get no certificate before it also sends keys, or a backlog
	// of up to smallBacklog bytes, to leaders.
	smallCopiesAfter = overdueAfter / 2
	smallBacklog     = 16 << 10
	// maxUploadGrace is the most that is added to overdueAfter on a slow uplink.
	maxUploadGrace = 16 * time.Second
	// maxBlindAge is the age up to which a node resends a transaction although it has not read the latest blocks. An
	// older one may be in a block that a new leader has not indexed, and could then be ordered twice.
	maxBlindAge = 30 * time.Second
	// maxArrivalMarks bounds the list of arrival times. While it is full, new transactions do not age.
	maxArrivalMarks = 4096
)

// pendingAges tracks how long the transactions of a Pool have been pending.
type pendingAges struct {
	marks         []arrivalMark // Oldest first. The first one covers the oldest pending transaction.
	oldest        uint64        // The arrival number of that transaction.
	oldestSince   time.Time     // When it became the oldest.
	overdueBefore uint64        // Transactions with a lower arrival number are overdue.
}

// arrivalMark records how many transactions had arrived at a point in time.
type arrivalMark struct {
	arrived uint64
	at      time.Time
}

// arrivedBy returns the arrival number below which the pending transactions had arrived by the given time.
func (a *pendingAges) arrivedBy(t time.Time) (arrived uint64) {
	for _, m := range a.marks {
		if m.at.After(t) {
			break
		}
		arrived = m.arrived
	}
	return arrived
}

// markOverdue updates the ages, and returns the arrival number below which transactions are overdue. The result found
// is false if there are none. If batches are failing, a transaction whose route is a batch is overdue immediately.
func (p *Pool) markOverdue(now time.Time, after time.Duration, batchesFail bool) (before uint64, found bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	a, oldest, arrived := &p.ages, p.value.Oldest(), p.value.Arrived()
	if oldest != a.oldest || oldest == arrived || a.oldestSince.IsZero() {
		a.oldest, a.oldestSince = oldest, now
	}
	if n := len(a.marks); n == 0 || n < maxArrivalMarks && a.marks[n-1].arrived < arrived {
		a.marks = append(a.marks, arrivalMark{arrived, now})
	}
	for len(a.marks) > 0 && a.marks[0].arrived <= oldest {
		a.marks = a.marks[1:]
	}
	if batchesFail && p.route == routeBatch {
		a.overdueBefore = arrived
	} else if now.Sub(a.oldestSince) >= after {
		a.overdueBefore = max(a.overdueBefore, a.arrivedBy(now.Add(-after)))
	}
	return a.overdueBefore, oldest < a.overdueBefore
}

// peekOverdue returns the next overdue transactions for the leader of a view, starting with the arrival number from. It
// also returns the number with which to continue.
func (p *Pool) peekOverdue(slot types.Slot, from uint64, now time.Time) ([]payload.Transaction, uint64) {
	if p.isBlind() {
		return nil, from
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if read := p.settledThrough; read.Epoch != slot.Epoch || read.Era != slot.Era ||
		read.View+maxUnindexed < slot.View {
		from = max(from, p.ages.arrivedBy(now.Add(-maxBlindAge)))
	}
	txs, _, next := p.value.Peek(from, p.ages.overdueBefore, resendBytes, maxForwardTxs)
	return txs, next
}

// PendingSince returns when the oldest pending transaction was accepted, or the zero time if there is none.
func (p *Pool) PendingSince() time.Time {
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.ages.marks) == 0 {
		return time.Time{}
	}
	return p.ages.marks[0].at
}
