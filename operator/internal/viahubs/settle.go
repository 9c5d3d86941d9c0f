package viahubs

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/operator/store"
)

const (
	// A leaf checks its transactions after each block, but at most once per minCheckInterval. Without blocks, it does
	// so once per maxCheckInterval.
	minCheckInterval = 50 * time.Millisecond
	maxCheckInterval = 500 * time.Millisecond
	// objectionTimeout is how long the other hubs have to confirm or dispute a proof.
	objectionTimeout = indexWait + 500*time.Millisecond
	// maxHubLag is the number of blocks by which a hub's index may be behind, if it shows that a transaction is late.
	maxHubLag = 8
)

// runSettling removes the final transactions from the pool, and selects those to send again, until ctx ends.
func (s *Service) runSettling(ctx context.Context) error {
	for {
		list := s.unsettled()
		if len(list) == 0 {
			select {
			case <-ctx.Done():
				return ctx.Err()
			case <-s.handed:
				continue
			}
		}
		_, tip := s.cfg.Chain.Indexed()
		again := false
		for part := range slices.Chunk(list, maxTxs) {
			if term, leaf, hubs := s.cfg.Hubs(); leaf {
				again = s.check(ctx, term, hubs, part) || again
			} else {
				s.takeBack(ctx, part)
			}
		}
		if err := clock.Sleep(ctx, minCheckInterval); err != nil {
			return err
		}
		if !again {
			wait, cancel := context.WithTimeout(ctx, maxCheckInterval)
			_ = s.cfg.Chain.Await(wait, tip+1) // A timeout starts the next check too.
			cancel()
		}
	}
}

// unsettled forgets the transfers that have left the pool, and returns those that are not being sent.
func (s *Service) unsettled() (list []*transfer) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.pending = slices.DeleteFunc(s.pending, func(t *transfer) bool { return !s.cfg.Pool.Waits(t.hash) })
	for _, t := range s.pending {
		if t.state != sending {
			list = append(list, t)
		}
	}
	return list
}

// check requests the locations of transfers from the current hub. It returns true if the hub may have more proofs.
func (s *Service) check(ctx context.Context, term Term, hubs []types.Address, list []*transfer) (again bool) {
	_, tip := s.cfg.Chain.Indexed()
	hub := s.currentHub(hubs)
	found, err := s.locate(ctx, hub, &query{true, tip, hashesOf(list)})
	if err != nil {
		s.avoid(hub, hubs)
		return false
	}
	others := slices.DeleteFunc(slices.Clone(hubs), func(other types.Address) bool { return other == hub })
	doubts, settled := s.settleProven(ctx, others, found, list)
	again = len(found.proofs) == maxProofs && settled > 0
	var absent []*transfer
	suspect := len(doubts) > 0
	for k, t := range list {
		if h := found.heights[k]; h == 0 {
			absent = append(absent, t)
		} else if late, _ := s.isLate(t, term); late && !again && s.cfg.Pool.Waits(t.hash) {
			doubts[h], suspect = true, true // The hub names a height, but that is not proven and confirmed.
		}
	}
	for _, h := range slices.Sorted(maps.Keys(doubts)) {
		if h > tip {
			break
		}
		// After an error, the transactions stay, and the next check retries.
		if present, err := s.settleBlock(ctx, h, list); err == nil && !present {
			break // The hub has named a false height, and could name thousands.
		}
	}
	if found.from <= tip+1 && s.readUpTo(ctx, found.from, absent) {
		current := found.through+maxHubLag >= tip
		suspect = s.markOverdue(term, hub, absent, min(found.through, tip), current) || suspect
	}
	if suspect || found.from > tip+1 || found.through+maxHubLag < tip {
		s.avoid(hub, hubs)
	}
	notify(s.free.overdue)
	notify(s.reserved.overdue)
	return again
}

// isLate reports whether a transfer should have become final by now, and returns the hub that accepted it.
func (s *Service) isLate(t *transfer, term Term) (bool, types.Address) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return t.state == waiting && (t.term != term || !s.cfg.Now().Before(t.due)), t.hub
}

// markOverdue records that transfers are in no block up to a height. If that is current, it passes the late ones to the
// senders. It returns true if the given hub has failed to get one of them ordered in time.
func (s *Service) markOverdue(term Term, hub types.Address, list []*transfer, through types.Height,
	current bool) (failed bool) {
	for _, t := range list {
		late, holder := s.isLate(t, term)
		s.mu.Lock()
		t.checked = max(t.checked, through)
		if late && current && !s.withheld[t.hash] && s.cfg.Pool.Waits(t.hash) {
			t.state, failed = resend, failed || holder == hub
		}
		s.mu.Unlock()
	}
	return failed
}

// settleProven removes the transactions that have a valid proof which all other hubs confirm, and returns their number.
// It also returns the heights for which the proof is invalid or disputed, or which no hub can confirm. A proof alone is
// not conclusive, because the bytes could be part of a larger transaction, or of a payload with a wrong encoding.
func (s *Service) settleProven(ctx context.Context, others []types.Address, found *locations,
	list []*transfer) (doubts map[types.Height]bool, settled int) {
	doubts = map[types.Height]bool{}
	var hashes []types.Hash
	var heights []types.Height
	for _, p := range found.proofs {
		h := found.heights[p.txs[0]]
		if len(others) == 0 || s.verify(h, &p, list) != nil {
			doubts[h] = true
			continue
		}
		for _, k := range p.txs {
			hashes, heights = append(hashes, list[k].hash), append(heights, h)
		}
	}
	if len(hashes) == 0 {
		return doubts, 0
	}
	confirmed := make([]int, len(hashes))
	for _, l := range s.locateAll(ctx, others, &query{false, slices.Max(heights), hashes}) {
		for k, h := range heights {
			if l.heights[k] > 0 {
				confirmed[k]++
			} else if l.from <= h && h <= l.through {
				doubts[h] = true
			}
		}
	}
	var final []types.Hash
	for k, h := range heights {
		if confirmed[k] == len(others) {
			s.final.Add(hashes[k], h)
			final = append(final, hashes[k])
		}
	}
	s.cfg.Pool.SettleSlots(final, types.Rank{})
	return doubts, len(final)
}

// settleBlock reads the whole payload at height h, and removes those of the transfers that it contains. It reports
// whether there were any.
func (s *Service) settleBlock(ctx context.Context, h types.Height, list []*transfer) (present bool, err error) {
	_, data, err := s.read(ctx, h)
	if err != nil || !data.Sound {
		return false, err
	}
	wanted := make(map[types.Hash]bool, len(list))
	for _, t := range list {
		wanted[t.hash] = true
	}
	for _, hash := range data.Transactions() {
		if wanted[hash] {
			s.final.Add(hash, h)
			present = true
		}
	}
	s.cfg.Pool.SettleSlots(data.Transactions(), types.Rank{})
	return present, nil
}

// readUpTo reads the blocks before height end that may contain one of the transfers, and that no index has covered.
// There are only such blocks if its hubs are silent, or if the node was cut off while they changed. It returns false if
// a read fails.
func (s *Service) readUpTo(ctx context.Context, end types.Height, list []*transfer) bool {
	start := end
	s.mu.Lock()
	for _, t := range list {
		start = min(start, t.checked+1)
	}
	s.mu.Unlock()
	for h := start; h < end; h++ {
		b, err := s.cfg.Chain.Block(h)
		if err == nil && s.mayContain(b, list) {
			_, err = s.settleBlock(ctx, h, list)
		}
		if err != nil && !errors.Is(err, store.ErrNotFound) {
			return false
		}
		s.mu.Lock()
		for _, t := range list {
			t.checked = max(t.checked, h)
		}
		s.mu.Unlock()
	}
	return true
}

// mayContain reports whether a block has the namespace of a pending transfer that was not checked against it.
func (s *Service) mayContain(b *types.Block, list []*transfer) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.ContainsFunc(list, func(t *transfer) bool {
		_, _, present := payload.Find(b.Namespaces, t.tx.Namespace)
		return present && t.checked < b.Height && s.cfg.Pool.Waits(t.hash)
	})
}

// takeBack returns transfers to the pool of a node that is no longer a leaf, once it is certain that they are not in a
// block that its own index lacks.
func (s *Service) takeBack(ctx context.Context, list []*transfer) {
	from, through := s.cfg.Chain.Indexed()
	if s.cfg.Pool.IsBlind() || !s.cfg.Chain.IsRecent(through) || !s.readUpTo(ctx, from, list) {
		return
	}
	back := map[*transfer]bool{}
	s.mu.Lock()
	defer s.mu.Unlock()
	list = slices.DeleteFunc(slices.Clone(list), func(t *transfer) bool {
		return t.state == sending || s.withheld[t.hash]
	})
	for _, t := range list {
		back[t] = true
	}
	s.pending = slices.DeleteFunc(s.pending, func(t *transfer) bool { return back[t] })
	s.cfg.Pool.Reclaim(hashesOf(list))
}

func hashesOf(list []*transfer) []types.Hash {
	hashes := make([]types.Hash, len(list))
	for i, t := range list {
		hashes[i] = t.hash
	}
	return hashes
}
