package viahubs

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/operator/availability"
	"github.com/espresso-avs/espresso/operator/store"
)

// This file gets transactions ordered without hubs (docs/internals/hubs.md#overdue-transactions). A leader proposes an
// overdue batch unchanged, so a transaction must not be on its way through a hub at the same time.

// These durations are in view timeouts.
const (
	// quietTaus is how long transactions are withheld before they form a batch. An honest hub only accepts a backlog of
	// a few seconds, so it has ordered its copies by then.
	quietTaus = 15
	// searchTaus limits the search of the blocks about which no hub has responded.
	searchTaus = 8
	// giveUpTaus is how long transactions are withheld before the hubs get another chance. Other authors may win every
	// round.
	giveUpTaus = 150
	// staleTaus is the age of the newest block from which this node counts as behind.
	staleTaus = 30
	// repeatTaus is the time between two announcements in one round.
	repeatTaus = 8
	// newHubsTaus is how long the first announcement waits after a lane's block, because the new hubs may work. It is
	// less than outageTaus, so that the lanes of the next fallback era have the batch.
	newHubsTaus = 8
)

// maxReturns is how often withheld transactions return to the hubs after outages. Without a limit, bribed hubs could
// censor them by causing outages.
const maxReturns = 2

// A batch can no longer be ordered after expiryBlocks blocks that are more than acceptedRounds after its last
// announcement. Operators wait for a batch for 24 blocks, and may then still propose it in a lane.
const (
	acceptedRounds = 3
	expiryBlocks   = 32
)

// Overdue holds what a node needs to announce overdue batches.
type Overdue struct {
	ViewTimeout time.Duration
	MaxBytes    int // The size limit of a batch.
	// Signer returns this node's index in an epoch. It returns false if that has no hubs, or if the node may not sign.
	Signer func(types.Epoch) (types.OperatorIndex, bool)
	// Store stores a new payload, and returns its commitment.
	Store    func(ctx context.Context, e types.Epoch, data []byte, table []types.Namespace) (types.Hash, error)
	Sign     func(types.Statement) (types.Signature, error)
	Announce func(ctx context.Context, m *types.OverdueMsg, table []types.Namespace) error
}

// author announces this node's overdue batches, one at a time. Only the goroutine of RunOverdue uses it.
type author struct {
	*Service
	Overdue
	ages   ages
	height types.Height // The newest block that poll has seen.
	tip    *types.Block // That block. It is nil if it was not needed or not found.
	missed types.Height // The node was cut off or behind up to this height.
	list   []*transfer  // The withheld transfers that are still pending.
	batch  *ownBatch    // Nil unless a batch may still be ordered.

	returns        int    // The number of returns to the hubs since returnedBefore was set.
	returnedBefore uint64 // The arrival number below which transactions were pending at the first of those returns.
}

// ownBatch is the payload with the transactions of author.list.
type ownBatch struct {
	message types.OverdueMsg // The last announcement. It has no signature before the first one.
	table   []types.Namespace
	count   int // The number of transactions.
	sentAt  time.Time
	expired int // The number of blocks that were too late for the last announcement.
}

// RunOverdue announces the transactions that hubs do not order, until ctx ends or the store fails.
func (s *Service) RunOverdue(ctx context.Context, cfg Overdue) error {
	a := &author{Service: s, Overdue: cfg, ages: ages{tau: cfg.ViewTimeout, advancedAt: s.cfg.Now()}}
	for {
		if err := a.poll(ctx); err != nil {
			return err
		}
		if a.withholdOldest(); len(a.list) > 0 {
			if err := a.order(ctx); err != nil {
				return err
			}
		}
	}
}

// order announces the withheld transactions until they are final, or else returns them to the usual path.
func (a *author) order(ctx context.Context) (err error) {
	defer a.release()
	for began := a.ages.clock; err == nil; err = a.poll(ctx) {
		waited := a.ages.clock - began
		wanted := len(a.list) > 0 && waited < giveUpTaus*a.ViewTimeout && a.maySign()
		switch {
		case a.returnsToHubs():
			a.ages.forgiveOutages()
			return nil
		case a.batch != nil && wanted && len(a.list) == a.batch.count:
			err = a.announce(ctx)
		case a.batch != nil && !a.hasAnnounced():
			a.batch = nil
		case a.batch != nil && len(a.list) > 0: // The transactions must stay withheld until the batch expires.
		case !wanted:
			if len(a.list) > 0 {
				a.ages.marks = nil
			}
			return nil
		case waited >= quietTaus*a.ViewTimeout && a.isCurrent() && a.search(ctx):
			err = a.build(ctx)
		}
		if err != nil {
			return err
		}
	}
	return err
}

// returnsToHubs reports whether the withheld transactions should go to the hubs again, and counts that. This is the
// case if hubs lead again, and only outages have made the transactions old. Outages affect all leaves at once, but a
// round only orders one batch.
func (a *author) returnsToHubs() bool {
	if len(a.list) == 0 || a.ages.grace == 0 || a.hasAnnounced() || a.followsLane() ||
		!a.cfg.Chain.IsRecent(a.height) || a.holdsBefore(a.ages.omittedFor(a.withholdAge())) {
		return false
	}
	if !a.holdsBefore(a.returnedBefore) {
		a.returnedBefore, a.returns = a.cfg.Pool.Arrived(), 0
	}
	a.returns++
	return a.returns <= maxReturns
}

// holdsBefore reports whether a transaction with a lower arrival number is pending.
func (a *author) holdsBefore(arrived uint64) bool {
	txs, _ := a.cfg.Pool.PeekOldest(arrived, a.MaxBytes, 1)
	return len(txs) > 0
}

// withholdAge returns the age at which this node withholds a transaction.
func (a *author) withholdAge() time.Duration {
	if _, leaf, _ := a.cfg.Hubs(); !leaf {
		return 2 * withholdTaus * a.ViewTimeout
	}
	return withholdTaus * a.ViewTimeout
}

func (a *author) hasAnnounced() bool { return a.batch != nil && !a.batch.sentAt.IsZero() }

// followsLane reports whether the newest block is from a fallback era.
func (a *author) followsLane() bool { return a.tip != nil && !a.tip.Slot.Era.Steady() }

// poll waits for a moment, and then processes the new blocks.
func (a *author) poll(ctx context.Context) error {
	if err := clock.Sleep(ctx, a.ViewTimeout/4); err != nil {
		return err
	}
	_, tip := a.cfg.Chain.Indexed()
	pending, _ := a.cfg.Pool.Size()
	next, advanced := a.height+1, tip > a.height
	if len(a.list) == 0 {
		next = max(next, tip)
	}
	if a.height = tip; pending == 0 {
		a.tip, next = nil, tip+1
	}
	for ; next <= tip; next++ {
		b, err := a.cfg.Chain.Block(next)
		if err != nil && !errors.Is(err, store.ErrNotFound) {
			return fmt.Errorf("look for an overdue batch at height %d: %w", next, err)
		}
		if a.tip = b; b != nil {
			a.noteBlock(ctx, b)
		}
	}
	if advanced && (pending == 0 || a.isCurrent()) && a.ages.advance(a.cfg.Now(), a.cfg.Pool.Arrived()) {
		a.missed = tip
	}
	a.dropFinal()
	return nil
}

// noteBlock removes the withheld transactions that a block orders as an overdue batch. It also detects the expiry of
// this node's batch.
func (a *author) noteBlock(ctx context.Context, b *types.Block) {
	if own := a.batch; own != nil {
		m := own.message.Body
		if b.Slot.Epoch == m.Epoch && b.Header.Payload == m.Payload {
			for _, t := range a.list {
				a.final.Add(t.hash, b.Height)
			}
			a.cfg.Pool.SettleSlots(hashesOf(a.list), types.Rank{})
			a.list, a.batch = nil, nil
		} else if types.OverdueRound(b.Header.TimestampMs) > m.Round+acceptedRounds {
			own.expired++
		}
		if b.Slot.Epoch > m.Epoch || own.expired >= expiryBlocks {
			a.batch = nil
		}
	}
	if _, overdue := b.Overdue(); overdue && len(a.list) > 0 {
		// Another author may have had the same transactions. This node has usually stored that payload.
		ctx, cancel := context.WithTimeout(ctx, a.ViewTimeout)
		defer cancel()
		_, _ = a.settleBlock(ctx, b.Height, a.list)
	}
}

func (a *author) dropFinal() {
	a.list = slices.DeleteFunc(a.list, func(t *transfer) bool { return !a.cfg.Pool.Waits(t.hash) })
}

// isCurrent reports whether the newest block is recent. A lane's block is already old when it becomes final.
func (a *author) isCurrent() bool {
	return a.tip != nil &&
		a.cfg.Now().Sub(time.UnixMilli(int64(a.tip.Header.TimestampMs))) < staleTaus*a.ViewTimeout
}

func (a *author) maySign() bool {
	term, _, _ := a.cfg.Hubs()
	_, ok := a.Signer(term.Epoch)
	return ok
}

// withholdOldest stops sending the oldest transactions to hubs, if they are overdue.
func (a *author) withholdOldest() {
	if !a.isCurrent() {
		return
	}
	txs, hashes := a.cfg.Pool.PeekOldest(a.ages.olderThan(a.withholdAge()), a.MaxBytes, maxTxs)
	if len(txs) == 0 || !a.maySign() {
		return
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	a.cfg.Pool.MarkBatched(hashes)
	known := make(map[types.Hash]*transfer, len(a.pending))
	for _, t := range a.pending {
		known[t.hash] = t
	}
	for i, hash := range hashes {
		t := known[hash]
		if t == nil {
			t = &transfer{tx: txs[i], hash: hash, due: a.cfg.Now(), checked: a.height, state: waiting}
			a.pending = append(a.pending, t)
		} else if t.state == resend {
			t.state = waiting
		}
		a.withheld[hash], a.list = true, append(a.list, t)
	}
	notify(a.handed)
}

// release lets the senders have the withheld transactions again.
func (a *author) release() {
	a.mu.Lock()
	defer a.mu.Unlock()
	clear(a.withheld)
	a.list, a.batch = nil, nil
}

// search removes the withheld transactions that are final, and reports whether the others may form a batch. A leaf
// reads the blocks about which no hub has responded. It must read those that it has missed. It limits the time for the
// others, because silent hubs could add blocks faster than it can recover them.
func (a *author) search(ctx context.Context) bool {
	if _, leaf, _ := a.cfg.Hubs(); !leaf {
		return !a.cfg.Pool.IsBlind() && a.cfg.Chain.IsRecent(a.height)
	}
	if !a.readUpTo(ctx, a.missed+1, a.list) {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, searchTaus*a.ViewTimeout)
	defer cancel()
	a.readUpTo(ctx, a.height+1, a.list)
	return true
}

// build stores the payload with the withheld transactions.
func (a *author) build(ctx context.Context) error {
	if a.dropFinal(); len(a.list) == 0 {
		return nil
	}
	txs := make([]payload.Transaction, len(a.list))
	for i, t := range a.list {
		txs[i] = t.tx
	}
	data, table, err := payload.Build(txs, a.MaxBytes)
	if err != nil {
		return fmt.Errorf("build an overdue batch: %w", err)
	}
	m := types.OverdueMsg{Size: uint64(len(data))}
	m.Body.Epoch, m.Body.Round = a.tip.Slot.Epoch, types.OverdueRound(a.tip.Header.TimestampMs)
	if m.Body.Payload, err = a.Store(ctx, m.Body.Epoch, data, table); errors.Is(err, availability.ErrUnknownEpoch) {
		return nil
	} else if err != nil {
		return fmt.Errorf("store an overdue batch: %w", err)
	}
	a.batch = &ownBatch{message: m, table: table, count: len(txs)}
	return nil
}

// announce announces the batch at the start of each round, and after every repeatTaus.
func (a *author) announce(ctx context.Context) error {
	if !a.hasAnnounced() && a.followsLane() && a.cfg.Now().Sub(a.ages.advancedAt) < newHubsTaus*a.ViewTimeout {
		return nil
	}
	own, m := a.batch, a.batch.message
	if a.tip != nil {
		m.Body.Round = types.OverdueRound(a.tip.Header.TimestampMs)
	}
	if m.Body != own.message.Body || own.sentAt.IsZero() {
		index, ok := a.Signer(m.Body.Epoch)
		if !ok {
			return nil
		}
		sig, err := a.Sign(m.Body)
		if err != nil {
			return nil //nolint:nilerr // A remote signer may be offline, and the next poll retries.
		}
		m.Signer, m.Sig, own.expired = index, sig, 0
	} else if a.cfg.Now().Sub(own.sentAt) < repeatTaus*a.ViewTimeout {
		return nil
	}
	own.message, own.sentAt = m, a.cfg.Now()
	return a.Announce(ctx, &m, own.table)
}
