package builders

import (
	"fmt"
	"slices"
	"time"

	"github.com/espresso-avs/espresso/core/market"
	"github.com/espresso-avs/espresso/core/types"
)

const (
	// recentRequests is the number of a leader's requests that determine its usual space.
	recentRequests = 8
	// minRequests is the number of requests that a builder needs before it rejects a bundle for its size. The first few
	// may all be from the leaders with the least space.
	minRequests = 16
	// spaceLifetime is how long the space of a leader counts after its last request.
	spaceLifetime = 10 * time.Minute
)

// spaceRecords holds the space that each leader has recently had for this builder.
type spaceRecords struct {
	requests int
	byLeader map[types.Address]spaceRecord
}

type spaceRecord struct {
	sizes []int // The space in the leader's last requests, oldest first.
	at    time.Time
}

func (s *spaceRecords) note(leader types.Address, size int, now time.Time) {
	if s.byLeader == nil {
		s.byLeader = map[types.Address]spaceRecord{}
	}
	sizes := append(s.byLeader[leader].sizes, size)
	s.requests, s.byLeader[leader] = s.requests+1, spaceRecord{sizes[max(0, len(sizes)-recentRequests):], now}
}

// usual returns the median of a leader's recent space, or 0. A bundle that only fits into an occasional block would
// wait for much longer than its submitter expects.
func (s *spaceRecords) usual(leader types.Address) int {
	sizes := slices.Sorted(slices.Values(s.byLeader[leader].sizes))
	if len(sizes) == 0 {
		return 0
	}
	return sizes[len(sizes)/2]
}

// check returns an error that wraps market.ErrBundle if no leader usually has space for size bytes.
func (s *spaceRecords) check(size int, now time.Time) error {
	most := 0
	for leader, record := range s.byLeader {
		if now.Sub(record.at) > spaceLifetime {
			delete(s.byLeader, leader)
		} else if most = max(most, s.usual(leader)); size <= most {
			return nil
		}
	}
	if len(s.byLeader) == 0 || s.requests < minRequests {
		return nil
	}
	return fmt.Errorf("%w: it needs %d bytes, but this builder's leaders currently have space for %d; split it",
		market.ErrBundle, size, most)
}

// checkSpace rejects a new bundle with a bid that no leader has space for. Transactions that the last leader has listed
// need none. The caller must hold mu.
func (b *Builder) checkSpace(bundle *market.Bundle) error {
	if b.tracker.open[bundle.ID()] != nil {
		return nil
	}
	size := 0
	for i, h := range bundle.Hashes() {
		if !slices.ContainsFunc(b.bids.pending.Transactions, func(l Listed) bool { return l.Hash == h }) {
			size += bundle.Transactions[i].Size()
		}
	}
	return b.bids.space.check(size, b.cfg.Now())
}
