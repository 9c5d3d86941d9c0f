package blobs

import (
	"context"
	"maps"
	"sync"
	"time"

	"github.com/espresso-avs/espresso/core/types"
)

// With hubs, an author sends the shares of each group to one of its hubs (hubsend.go). That hub passes them on, and
// returns the sum of the receipts (hubpass.go). It holds the shares that it cannot deliver (hubheld.go). A leaf learns
// from its hubs which blobs were ordered (hublists.go). See docs/internals/blobs.md, "With hubs".

// suspectTime is how long a peer is avoided after a fault.
const suspectTime = 10 * time.Minute

func (s *Service) hasHubs() bool { return s.HasHubs != nil && s.HasHubs() }

// hadHubs reports whether an epoch is known to have hubs.
func (s *Service) hadHubs(ctx context.Context, e types.Epoch) bool {
	com, err := s.Chain.Committee(ctx, e)
	return err == nil && com.Hubs() != nil
}

// term identifies a set of hubs. It is zero if there are none.
type term struct {
	epoch  types.Epoch
	draw   uint64
	groups int
}

// term returns the term of the next block.
func (s *Service) term(ctx context.Context) term {
	com, err := s.Chain.Committee(ctx, s.Params.EpochOf(s.Chain.Tip()+1))
	if err != nil || com.Hubs() == nil {
		return term{}
	}
	return term{com.Epoch(), com.Hubs().Draw(), com.Hubs().Groups()}
}

// suspects holds the operators that have recently caused a fault. It is safe for concurrent use.
type suspects struct {
	mu    sync.Mutex // Guards since.
	since map[types.Address]time.Time
}

func (s *suspects) add(operator types.Address) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.since == nil {
		s.since = map[types.Address]time.Time{}
	}
	maps.DeleteFunc(s.since, func(_ types.Address, at time.Time) bool { return time.Since(at) >= suspectTime })
	s.since[operator] = time.Now()
}

func (s *suspects) has(operator types.Address) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	at, found := s.since[operator]
	return found && time.Since(at) < suspectTime
}
