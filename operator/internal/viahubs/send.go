package viahubs

import (
	"context"
	"math"
	"slices"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
)

const (
	// These bound the size limit of a request. A single transaction may exceed it.
	minRequestBytes = 4 << 10
	maxRequestBytes = 256 << 10
	// sendInterval is the least time between the starts of two requests.
	sendInterval = 20 * time.Millisecond
	// rejectBackoff is the time between a rejection and the next request.
	rejectBackoff = 250 * time.Millisecond
	// resendBackoff applies to an overdue transaction that was rejected. It is longer, so that new ones get a turn.
	resendBackoff = 3 * rejectBackoff
	maxDoublings  = 2
)

// sender sends either the free or the reserved transactions, one request at a time. There are two senders, so that a
// flood does not delay reserved data.
type sender struct {
	*Service
	isReserved  bool
	poolChanged <-chan struct{}
	overdue     chan struct{} // Holds a token if transfers must be sent again.
	// limit is the size limit of the next request. It restarts at minRequestBytes after a rejection, and otherwise
	// grows with the accepted bytes. Large rejected requests would delay the votes and the reserved data.
	limit int
}

func (s *sender) run(ctx context.Context) error {
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-s.poolChanged:
		case <-s.overdue:
		}
		for {
			term, leaf, hubs := s.cfg.Hubs()
			if !leaf {
				break
			}
			list, began := s.next(len(hubs) > 0), s.cfg.Now()
			if len(list) == 0 {
				break
			}
			hub, wait := s.currentHub(hubs), rejectBackoff
			if s.send(ctx, term, hub, list) {
				wait = min(sendInterval, sendInterval-s.cfg.Now().Sub(began))
				s.limit = min(s.limit+sizeOf(list), maxRequestBytes)
			} else {
				s.limit = minRequestBytes
				s.avoid(hub, hubs)
			}
			if err := clock.Sleep(ctx, max(wait, 0)); err != nil {
				return err
			}
		}
	}
}

// next returns the transfers of the next request. Overdue ones go first. If the leaf is not connected, the others
// stay in the pool, so that it need not search the blocks that it misses. The indexer reads all blocks that could
// contain a transaction from the node's time as a hub.
func (s *sender) next(connected bool) (list []*transfer) {
	fresh := transfer{reserved: s.isReserved}
	_, fresh.checked = s.cfg.Chain.Indexed()
	s.mu.Lock()
	defer s.mu.Unlock()
	size := 0
	for _, t := range s.pending {
		if t.state != resend || t.reserved != s.isReserved {
			continue
		}
		if size += t.tx.Size(); len(list) == maxTxs || len(list) > 0 && size > s.limit {
			break
		}
		t.state, list = sending, append(list, t)
	}
	if len(list) > 0 || !connected {
		return list
	}
	txs, hashes := s.cfg.Pool.LendToHub(s.isReserved, s.limit, maxTxs)
	for i, tx := range txs {
		if s.withheld[hashes[i]] { // An expired batch has returned it to the pool.
			continue
		}
		t := fresh
		t.tx, t.hash = tx, hashes[i]
		list = append(list, &t)
	}
	s.pending = append(s.pending, list...)
	return list
}

// send makes one request, and reports whether the hub accepted all transactions. One that no hub has accepted yet
// returns to the pool, where the transactions of other namespaces can overtake it.
func (s *sender) send(ctx context.Context, term Term, hub types.Address, list []*transfer) (all bool) {
	response, err := s.request(ctx, hub, protoSubmit, s.submission(list).encode())
	responded := err == nil && len(response) == len(list)
	now, all := s.cfg.Now(), responded
	var back []types.Hash
	s.mu.Lock()
	for i, t := range list {
		switch {
		case !responded:
			t.state, t.term, t.hub, t.due = waiting, term, types.Address{}, now
		case response[i] == 1:
			t.state, t.term, t.hub = waiting, term, hub
			t.due = now.Add(s.cfg.Timeout << min(t.attempts, maxDoublings))
			t.attempts++
		case t.due.IsZero() && !s.withheld[t.hash]:
			all, back = false, append(back, t.hash)
		default:
			all, t.state, t.term, t.hub, t.due = false, waiting, term, types.Address{}, now.Add(resendBackoff)
		}
	}
	if len(back) > 0 {
		s.pending = slices.DeleteFunc(s.pending, func(t *transfer) bool {
			return t.state == sending && t.reserved == s.isReserved
		})
		s.cfg.Pool.Reclaim(back)
	}
	s.mu.Unlock()
	notify(s.handed)
	return all
}

func (s *sender) submission(list []*transfer) *Submission {
	s.mu.Lock()
	defer s.mu.Unlock()
	out := &Submission{Reserved: s.isReserved, Unread: math.MaxUint64}
	for _, t := range list {
		out.Txs, out.Unread = append(out.Txs, t.tx), min(out.Unread, t.checked+1)
	}
	return out
}

func sizeOf(list []*transfer) (size int) {
	for _, t := range list {
		size += t.tx.Size()
	}
	return size
}
