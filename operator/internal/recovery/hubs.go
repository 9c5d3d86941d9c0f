package recovery

import (
	"context"
	"time"

	"github.com/espresso-avs/espresso/core/types"
)

// This file adapts the checks to a network with hubs, in which a node cannot reach a quorum (docs/internals/hubs.md).

const (
	// checkpointPoll is the interval at which a node that cannot finish its checks reads the latest checkpoint.
	checkpointPoll = 10 * time.Second
	// freshAfter is how much later than the start of a recovery a block's timestamp must be. A timestamp can be 12
	// seconds ahead of a voter's clock, and the remainder allows for differences between clocks.
	freshAfter = time.Minute
)

// follows reports whether this node cannot expect to reach a quorum. It then makes the node follow the chain during its
// checks, because only the current epoch determines the peers that receive its votes. The result never changes back.
func (s *Service) follows() bool {
	if !isClosed(s.detector.Following()) && (s.hubsProven.Load() || s.cfg.Epochs.HasGuests() ||
		s.cfg.Tables.Hubs(s.cfg.Epoch()) != nil || s.cfg.Tables.Newest().Hubs() != nil) {
		s.detector.Follow()
	}
	return isClosed(s.detector.Following())
}

func isClosed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}

// watchCheckpoint finds out whether the network has selected hubs since this node's epoch. The node would otherwise
// wait for a quorum forever. It returns when the checks are complete, or ctx ends.
func (s *Service) watchCheckpoint(ctx context.Context) {
	for !s.follows() {
		select {
		case <-ctx.Done():
			return
		case <-s.detector.Cleared():
			return
		case <-time.After(checkpointPoll):
		}
		s.hubsProven.Store(s.cfg.CheckpointHasHubs(ctx))
	}
}

// newFreshBound returns a function for doppelganger.Recovery.Fresh. Both the block's timestamp and its L1 block must
// show that it was certified after this call, so neither a slow clock nor a lagging L1 endpoint alone can mislead it
// (docs/internals/protocol.md, section 7).
func (s *Service) newFreshBound() func() (types.Rank, bool) {
	after, l1 := s.cfg.Now().Add(freshAfter), s.cfg.Finalized()
	return func() (types.Rank, bool) {
		if l1 == (types.L1Ref{}) {
			l1 = s.cfg.Finalized()
			return types.Rank{}, false
		}
		b, err := s.cfg.Tip()
		if err != nil || !b.WithHubs() || b.Header.L1.Number <= l1.Number ||
			b.Header.TimestampMs < uint64(after.UnixMilli()) {
			return types.Rank{}, false
		}
		return b.Slot.Rank(), true
	}
}
