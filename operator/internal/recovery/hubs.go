package recovery

import (
	"context"
	"slices"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/epochs"
)

// This file adapts the checks to a network with hubs, in which a node cannot reach a quorum (docs/internals/hubs.md).

const (
	// maxAsked is the number of peers that are asked per round.
	maxAsked = 16
	// checkpointPoll is the interval at which a node that cannot finish its checks reads the latest checkpoint.
	checkpointPoll = 10 * time.Second
	// freshAfter is how much later than the start of a recovery a block's timestamp must be. A timestamp can be 12
	// seconds ahead of a voter's clock, and the remainder allows for differences between clocks.
	freshAfter = time.Minute
)

// usesHubs reports whether this node's epoch or a later one has hubs.
func (s *Service) usesHubs() bool {
	return s.hubsProven.Load() || s.cfg.Tables.Hubs(s.cfg.Epoch()) != nil || s.cfg.Tables.Newest().Hubs() != nil
}

// watchCheckpoint finds out whether the network has selected hubs since this node's epoch. The node would otherwise
// wait for a quorum forever, because it only syncs after its checks. It returns when they are complete, or ctx ends.
func (s *Service) watchCheckpoint(ctx context.Context) {
	for !s.usesHubs() {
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

// reachesHub reports whether the network has hubs, and this node is connected to a peer that may be one. The node may
// not know the current hubs yet, so it only excludes the members without a socket.
func (s *Service) reachesHub() bool {
	if !s.usesHubs() {
		return false
	}
	table := s.cfg.Tables.Newest()
	dialable := table.Dialable().Bitmap()
	return slices.ContainsFunc(s.cfg.Peers(), func(peer types.Address) bool {
		i, member := table.Index(peer)
		return !member || dialable == nil || dialable.Has(i)
	})
}

// witnesses returns the other hubs of this node's group, which receive all of its votes and timeouts.
func (s *Service) witnesses() (operators []types.Address) {
	table, open := s.cfg.Tables.Table(s.cfg.Epoch())
	if !open || table.Hubs() == nil {
		return nil
	}
	hubs := table.Hubs().OfOutsider(s.cfg.Self)
	if i, member := table.Index(s.cfg.Self); member {
		hubs = table.Hubs().Of(table.Hubs().GroupOf(i))
	}
	for _, i := range hubs {
		if table.Operator(i) != s.cfg.Self {
			operators = append(operators, table.Operator(i))
		}
	}
	return operators
}

// includeWitnesses reports whether the operators include all witnesses. A dishonest hub therefore cannot end the check
// by responding first.
func (s *Service) includeWitnesses(operators []types.Address) bool {
	all := s.witnesses()
	isMissing := func(witness types.Address) bool { return !slices.Contains(operators, witness) }
	return len(all) > 0 && !slices.ContainsFunc(all, isMissing)
}

// peersToAsk returns the connected operators. With hubs, it only returns the witnesses among them and a few others.
func (s *Service) peersToAsk() []types.Address {
	peers := s.cfg.Peers()
	if len(peers) <= maxAsked || !s.usesHubs() {
		return peers
	}
	peers = epochs.ShuffledPeers("", peers)
	for i, witness := range s.witnesses() {
		if at := slices.Index(peers, witness); at >= 0 {
			peers[i], peers[at] = peers[at], peers[i]
		}
	}
	return peers[:maxAsked]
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
