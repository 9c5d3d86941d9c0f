package admission

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
)

const (
	// leafBurstSeconds is how many seconds of its reserved rate a leaf can use at once. It is more than an account's
	// burst, because a leaf sends a backlog after a change of hubs.
	leafBurstSeconds = 10
	// contentionTime is how long a leaf counts as competing for the backlog after one of its transactions was rejected.
	contentionTime = 2 * time.Second
	// leafLifetime is how long a hub remembers a leaf that sends nothing and has no debt.
	leafLifetime = time.Minute
)

// SubmitForLeaf accepts transactions that a leaf has accepted from its clients, and returns one result for each. They
// are reserved up to the given rate in bytes per second, and free beyond it. The content is not validated again,
// because an operator can put anything into a batch, and a leaf would have to keep a rejected transaction forever.
func (g *Gate) SubmitForLeaf(ctx context.Context, from types.Address, txs []payload.Transaction, rate int) []error {
	now := g.cfg.Now()
	l := g.leaves.get(from, now)
	l.forgetSettled(now, g.cfg.Pool.Waits)
	share, results := g.leaves.share(now), make([]error, len(txs))
	var guaranteed, least, spare int
	computed := false
	// The share applies from the first request. A leaf with a long round trip may not return within contentionTime.
	hasShare := func(cost, limit int) bool {
		if !computed && rate == 0 { // The leaf sends reserved data again, so that needs no share.
			guaranteed, least, spare = g.leaves.guaranteed(from, now, limit, g.cfg.Pool.Waits)
			computed = true
		}
		return l.fits(cost, least) || spare > 0 && l.fits(cost, max(cost, guaranteed))
	}
	for i, h := range payload.Hashes(txs) {
		tx, cost := txs[i], len(txs[i].Data)+mempool.Overhead
		results[i] = g.admit(ctx, submission{
			namespace: tx.Namespace,
			size:      len(tx.Data),
			cost:      cost,
			payer:     &leafCharge{leaf: l, now: now, lane: mempool.Lane{Account: from, Rate: rate}},
			hasShare:  func(limit int) bool { return hasShare(cost, limit) },
			check: func(reserved bool) error {
				if err := duplicateIf(g.isPending(h, reserved)); err != nil || reserved {
					return err
				}
				return l.checkShare(share)
			},
			accept: func(lane mempool.Lane) (bool, error) {
				err := g.cfg.Pool.AddReserved(tx, h, lane)
				if err == nil && lane.Rate == 0 {
					l.addPending(h, cost)
					spare -= cost
				}
				return err == nil, err
			},
		})
		r, refused := errors.AsType[*mempool.Refusal](results[i])
		if refused && r.Reason == mempool.Busy && r.Limit > 0 && rate == 0 {
			g.leaves.noteBusy(from, now, r.Limit)
		} else if errors.Is(results[i], errOverShare) {
			g.leaves.noteBusy(from, now, 0)
		}
	}
	return results
}

var errOverShare = errors.New("the leaf has used its share of the hub's backlog")

// leaves divides a hub's backlog equally among the leaves that compete for it. The limits per namespace cannot do that,
// because one leaf can use many namespaces. It is safe for concurrent use.
type leaves struct {
	mu       sync.Mutex // Guards the fields below.
	known    map[types.Address]*leaf
	busyAt   map[types.Address]time.Time // When each leaf was last rejected.
	limit    int                         // The limit of the backlog when it was last reached.
	prunedAt time.Time
}

func (s *leaves) get(operator types.Address, now time.Time) *leaf {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.known == nil {
		s.known, s.busyAt = map[types.Address]*leaf{}, map[types.Address]time.Time{}
	}
	if now.Sub(s.prunedAt).Abs() > leafLifetime {
		s.prunedAt = now
		maps.DeleteFunc(s.known, func(_ types.Address, l *leaf) bool { return l.isIdle(now) })
	}
	if s.known[operator] == nil {
		s.known[operator] = &leaf{}
	}
	l := s.known[operator]
	l.mu.Lock()
	defer l.mu.Unlock()
	l.usedAt = now
	return l
}

// noteBusy records that a leaf was rejected. The limit is 0 if it only exceeded its share.
func (s *leaves) noteBusy(operator types.Address, now time.Time, limit int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.busyAt[operator] = now; limit > 0 {
		s.limit = limit
	}
}

// share returns the free bytes that each leaf may have pending, or 0 if there is no competition.
func (s *leaves) share(now time.Time) int {
	s.mu.Lock()
	defer s.mu.Unlock()
	maps.DeleteFunc(s.busyAt, func(_ types.Address, at time.Time) bool { return now.Sub(at).Abs() > contentionTime })
	if len(s.busyAt) < 2 {
		return 0
	}
	return s.limit / (len(s.busyAt) + 1) // One share stays free for a newcomer and for the hub's own clients.
}

// guaranteed returns the free bytes that a leaf may have pending although the backlog is at its limit. A leaf backs
// off after each rejection, so the hub's own clients would otherwise take all space that becomes free.
// Once all leaves together have filled the limit, spare is no longer positive, and a leaf only gets least. Concurrent
// requests can use the same spare bytes.
func (s *leaves) guaranteed(operator types.Address, now time.Time, limit int,
	waits func(types.Hash) bool) (share, least, spare int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	competitors := len(s.busyAt)
	if _, counted := s.busyAt[operator]; !counted {
		competitors++
	}
	spare = limit
	for _, l := range s.known {
		spare -= l.forgetSettled(now, waits)
	}
	return limit / (competitors + 1), limit / (len(s.known) + 1), spare
}

// leaf is what one leaf uses at this hub. It is safe for concurrent use.
type leaf struct {
	mu      sync.Mutex // Guards the fields below.
	usedAt  time.Time
	sweptAt time.Time // When pending was last updated.
	paidAt  time.Time // When the reserved rate will have paid for all that was charged.
	pending []pendingTx
	bytes   int // The cost of the pending free transactions.
}

type pendingTx struct {
	hash types.Hash
	cost int
}

func (l *leaf) isIdle(now time.Time) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return now.Sub(l.usedAt) > leafLifetime && now.After(l.paidAt)
}

func (l *leaf) addPending(h types.Hash, cost int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.pending, l.bytes = append(l.pending, pendingTx{h, cost}), l.bytes+cost
}

// forgetSettled returns the cost of the transactions that remain.
func (l *leaf) forgetSettled(now time.Time, waits func(types.Hash) bool) int {
	l.mu.Lock()
	defer l.mu.Unlock()
	if now.Sub(l.sweptAt).Abs() < sampleInterval {
		return l.bytes
	}
	l.sweptAt = now
	l.pending = slices.DeleteFunc(l.pending, func(tx pendingTx) bool {
		settled := !waits(tx.hash)
		if settled {
			l.bytes -= tx.cost
		}
		return settled
	})
	return l.bytes
}

func (l *leaf) fits(cost, share int) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.bytes+cost <= share
}

func (l *leaf) checkShare(share int) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if share > 0 && l.bytes >= share {
		return errOverShare
	}
	return nil
}

// leafCharge is the payer of one transaction from a leaf. The last charge may exceed the burst, so that a transaction
// of any size can be reserved.
type leafCharge struct {
	leaf    *leaf
	now     time.Time
	lane    mempool.Lane
	charged time.Duration
}

func (c *leafCharge) Charge(bytes int) bool {
	c.leaf.mu.Lock()
	defer c.leaf.mu.Unlock()
	debt := max(0, c.leaf.paidAt.Sub(c.now))
	if c.lane.Rate <= 0 || debt >= leafBurstSeconds*time.Second {
		return false
	}
	c.charged = time.Duration(bytes) * time.Second / time.Duration(c.lane.Rate)
	c.leaf.paidAt = c.now.Add(debt + c.charged)
	return true
}

func (c *leafCharge) Refund() {
	c.leaf.mu.Lock()
	defer c.leaf.mu.Unlock()
	c.leaf.paidAt, c.charged = c.leaf.paidAt.Add(-c.charged), 0
}

func (c *leafCharge) Lane() mempool.Lane {
	if c.charged == 0 {
		return mempool.Lane{}
	}
	return c.lane
}
