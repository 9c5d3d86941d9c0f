package fairorder

import (
	"maps"
	"slices"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/operator/api"
)

// Fair ordering is off in an epoch with hubs, because each list and each cut-off needs a response from a quorum.

// ErrHubs is the API's response if the network has hubs, or is about to.
var ErrHubs = api.BadRequest("Submit without fair ordering.", "a network with hubs does not support fair ordering")

func (s *Service) hasHubs(e types.Epoch) bool {
	com, known := s.cfg.Committee(e)
	return known && committee.HubsOf(com) != nil
}

// acceptingCommittee returns the current committee, or an error if the service accepts no transactions.
func (s *Service) acceptingCommittee() (verify.Committee, error) {
	if s.cfg.HubsDue != nil && s.cfg.HubsDue() {
		return nil, ErrHubs
	}
	return s.committee(s.cfg.Epoch())
}

// suspend reports whether the current epoch has hubs. If so, it skips the block at height h, and drops the pending
// work. Once hubs are turned off, new readers start with the recent blocks, as after a restart.
func (s *Service) suspend(h types.Height) bool {
	if !s.hasHubs(s.cfg.Epoch()) {
		return false
	}
	var proposedMs uint64
	if b, err := s.cfg.Chain.Block(h); err == nil && b != nil { // Otherwise, a later block drops the transactions.
		proposedMs = b.Header.TimestampMs
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.height, s.skipped = h, max(s.skipped, h)
	maps.DeleteFunc(s.tagged, func(at types.Height, _ []types.NamespaceID) bool { return at <= h })
	for id, ns := range s.namespaces {
		if dropped := s.abandon(ns, proposedMs); dropped > 0 {
			s.cfg.Log.Warn().Uint64("namespace", uint64(id)).Int("transactions", dropped).
				Msg("dropping transactions that may not have been delivered, because hubs end fair ordering")
		}
		if ns.idle() { // Otherwise, it has a newer transaction, or a list is still being timestamped.
			delete(s.namespaces, id)
		}
	}
	return true
}

// abandon drops the lists of a namespace with their transactions, and the queued ones that were accepted up to the
// given time. It keeps newer ones, because a node that is catching up also passes epochs whose hubs are long gone. It
// returns the number of dropped transactions. The caller must hold s.mu.
func (s *Service) abandon(ns *namespace, untilMs uint64) int {
	for stamp := range ns.pending {
		s.drop(ns, stamp)
	}
	txs := slices.Concat(slices.Collect(maps.Values(ns.own))...)
	ns.queue = slices.DeleteFunc(ns.queue, func(tx *accepted) bool {
		if tx.timeMs <= untilMs {
			txs = append(txs, tx)
		}
		return tx.timeMs <= untilMs
	})
	for _, tx := range txs {
		s.forget(ns, tx)
	}
	ns.reader = nil
	clear(ns.own)
	clear(ns.attempts)
	return len(txs)
}
