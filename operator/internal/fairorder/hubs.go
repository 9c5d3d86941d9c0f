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

// suspend reports whether the current epoch has hubs. If so, it skips the block at height h, and drops all pending
// work. Once hubs are turned off, new readers start with the recent blocks, as after a restart.
func (s *Service) suspend(h types.Height) bool {
	if !s.hasHubs(s.cfg.Epoch()) {
		return false
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.height, s.skipped = h, max(s.skipped, h)
	maps.DeleteFunc(s.tagged, func(at types.Height, _ []types.NamespaceID) bool { return at <= h })
	for id, ns := range s.namespaces {
		if dropped := s.abandon(ns); dropped > 0 {
			s.cfg.Log.Warn().Uint64("namespace", uint64(id)).Int("transactions", dropped).
				Msg("dropping transactions that may not have been delivered, because hubs end fair ordering")
		}
		if ns.idle() { // Otherwise, a list is still being timestamped.
			delete(s.namespaces, id)
		}
	}
	return true
}

// abandon drops the lists and the accepted transactions of a namespace, and returns the number of those transactions.
// The caller must hold s.mu.
func (s *Service) abandon(ns *namespace) int {
	for stamp := range ns.pending {
		s.drop(ns, stamp)
	}
	txs := slices.Concat(append(slices.Collect(maps.Values(ns.own)), ns.queue)...)
	for _, tx := range txs {
		s.forget(ns, tx)
	}
	ns.queue, ns.reader = nil, nil
	clear(ns.own)
	clear(ns.attempts)
	return len(txs)
}
