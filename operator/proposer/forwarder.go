package proposer

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/epochs"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// proposalTime is how long after entering a view the forwarder assumes that its leader has already proposed. On a busy
// chain, leaders propose immediately.
const proposalTime = 5 * time.Millisecond

// forwardTimeout is how long a leader that does not respond can delay new transactions. Overdue ones get the longer
// timeout of protoForward, which is enough for the largest transaction on a slow link.
const forwardTimeout = time.Second

// forwarder sends this node's pending transactions to the next leader.
type forwarder struct {
	self        types.Address
	tables      *epochs.Tables
	pool        *Pool
	poolChanged <-chan struct{} // Holds a token if the pool may have new transactions.
	requester   p2p.Requester
	limit       int // The maximum payload bytes in one request.
	// Reports whether batches stored by a quorum already fill the next payload. It may be nil.
	isFull   func() bool
	interval time.Duration // The minimum time between two requests.
	now      func() time.Time

	mu           sync.Mutex            // Guards the fields below.
	view         types.Rank            // The current epoch, era and view.
	leaders      []types.OperatorIndex // The leaders of the current and the following views.
	enteredAt    time.Time             // When the current view was entered.
	leaderIsIdle bool                  // Set if the current leader waits for transactions before proposing.
	proposedView types.View            // The highest view with a known proposal.
	closedView   types.View            // The highest view whose leader has rejected forwarded transactions.
	viewChanged  chan struct{}
}

func newForwarder(self types.Address, t *epochs.Tables, p *Pool, requester p2p.Requester, limit int,
	interval time.Duration,
	now func() time.Time) *forwarder {
	return &forwarder{self: self, tables: t, pool: p, poolChanged: p.watch(), requester: requester,
		limit: min(limit, maxForwardBytes), interval: max(interval, time.Millisecond), now: now,
		viewChanged: make(chan struct{}, 1)}
}

// enterView records the current view and the upcoming leaders.
func (f *forwarder) enterView(e hotshot.EnteredView) {
	f.mu.Lock()
	if r := e.Rank; r.Epoch != f.view.Epoch || r.Era != f.view.Era {
		f.proposedView, f.closedView = 0, 0 // View numbers restart in each era, which is a part of an epoch.
	}
	f.view, f.leaders, f.enteredAt, f.leaderIsIdle = e.Rank, e.Leaders, f.now(), e.Patient
	f.mu.Unlock()
	notify(f.viewChanged)
}

func (f *forwarder) currentView() types.Rank {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.view
}

func (f *forwarder) noteProposal(s types.Slot) {
	f.mu.Lock()
	// A leader can sign a proposal for any of its future views, so ignore all but the next view.
	if s.Epoch == f.view.Epoch && s.Era == f.view.Era && s.View <= f.view.View+1 {
		f.proposedView = max(f.proposedView, s.View)
	}
	f.mu.Unlock()
}

// leads reports whether an operator is expected to lead the given current or upcoming view.
func (f *forwarder) leads(s types.Slot, op types.Address) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	leader, known := f.leader(s)
	return known && leader == op
}

// leader returns the expected leader of a current or upcoming view. It returns false in a fallback era, in which all
// operators propose at once. The caller must hold mu.
func (f *forwarder) leader(s types.Slot) (types.Address, bool) {
	com, ok := f.tables.Table(s.Epoch)
	near := s.Epoch == f.view.Epoch && s.Era == f.view.Era && s.View >= f.view.View &&
		s.View-f.view.View < types.View(len(f.leaders))
	if !ok || !near || !s.Era.Steady() || s.Lane != 0 {
		return types.Address{}, false
	}
	return com.Member(f.leaders[s.View-f.view.View]).Operator, true
}

// leadersAfter returns the leaders of the views after s. It returns nil if it knows fewer than minTagLeaders, which is
// the case near the end of an epoch and in a fallback era.
func (f *forwarder) leadersAfter(s types.Slot) []types.OperatorIndex {
	f.mu.Lock()
	defer f.mu.Unlock()
	if _, known := f.leader(s); !known {
		return nil
	}
	if after := f.leaders[s.View-f.view.View+1:]; len(after) >= minTagLeaders {
		return after
	}
	return nil
}

// hasProposal reports whether this node knows a proposal for the view s, or for a later view of the same epoch and era.
func (f *forwarder) hasProposal(s types.Slot) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return s.Epoch == f.view.Epoch && s.Era == f.view.Era && s.View <= f.proposedView
}

// isDue reports whether s is the current or the next view, so that this node may have to vote in it.
func (f *forwarder) isDue(s types.Slot) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return s.Epoch == f.view.Epoch && s.Era == f.view.Era && s.View >= f.view.View && s.View-f.view.View <= 1
}

// closeSlot records that a view's leader has rejected forwarded transactions. That usually means that it has built its
// payload, so the following leader is tried next. A leader that waits for transactions is tried again instead, because
// it may simply not have entered the view yet.
func (f *forwarder) closeSlot(s types.Slot) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if waits := f.leaderIsIdle && s.View == f.view.View; s.Epoch == f.view.Epoch && s.Era == f.view.Era && !waits {
		f.closedView = max(f.closedView, s.View)
	}
}

// nextLeader returns the next view whose leader can still accept transactions, and that leader. It returns false if the
// leader is this node, or if the view is too far ahead.
func (f *forwarder) nextLeader() (types.Slot, types.Address, bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	slot := types.Slot{Epoch: f.view.Epoch, Era: f.view.Era, View: f.view.View}
	if f.proposedView >= slot.View || !f.leaderIsIdle && f.now().Sub(f.enteredAt) < proposalTime {
		slot.View++
	}
	slot.View = max(slot.View, f.closedView+1)
	leader, known := f.leader(slot)
	return slot, leader, known && leader != f.self && slot.View-f.view.View <= maxForwardViews/2
}

// run forwards transactions until ctx ends. Failures need no handling, because transactions become pending again once
// the chain passes the view that they were forwarded for without including them.
func (f *forwarder) run(ctx context.Context) error {
	timer := time.NewTimer(0)
	defer timer.Stop()
	var last time.Time
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-f.poolChanged:
		case <-f.viewChanged:
		case <-timer.C:
		}
		if !f.pool.ready() {
			continue
		}
		if wait := last.Add(f.interval).Sub(f.now()); wait > 0 {
			timer.Reset(wait)
			continue
		}
		// Do not forward while transaction batches that a quorum has stored fill the next payload. The leader would
		// receive and hash the transactions, and then leave them out.
		if f.isFull != nil && f.isFull() {
			timer.Reset(max(f.interval, proposalTime))
		} else if slot, leader, ok := f.nextLeader(); ok {
			last = f.now()
			f.forward(ctx, slot, leader)
			timer.Reset(f.interval)
		}
	}
}

func (f *forwarder) forward(ctx context.Context, slot types.Slot, leader types.Address) {
	txs, hashes := f.pool.takeToForward(slot, f.limit, maxForwardTxs)
	if len(txs) == 0 {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, forwardTimeout)
	defer cancel()
	answer, err := f.requester.Request(ctx, leader, protoForward, encodeForward(slot, txs))
	refused := err == nil && len(answer) == 1 && answer[0] == 0
	if refused {
		f.closeSlot(slot)
	}
	if refused || errors.Is(err, p2p.ErrNoPeer) || errors.Is(err, p2p.ErrBusy) {
		f.pool.release(slot, hashes) // The leader certainly did not accept the transactions, so they are pending again.
	}
}
