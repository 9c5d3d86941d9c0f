package hotshot

import (
	"slices"

	"github.com/espresso-avs/espresso/core/types"
)

// These mutations each break a rule for overdue batches. Tests pass them to Broken.
var (
	WaitsForSlowLeaders = func(r *Rules, _ Config) {
		r.isOmitted = func(blocks int, taus uint64) bool { return blocks >= omittedBlocks && taus >= omittedTaus }
	}
	BlamesNewHubs     = func(r *Rules, _ Config) { r.forgiveOverdue = func(*Machine) {} }
	AnyBatchSatisfies = func(r *Rules, _ Config) { r.satisfiesRound = func(_, _ int) bool { return true } }
	AllRoundsCount    = func(r *Rules, _ Config) { r.isNearTip = func(_, _ uint64) bool { return true } }
	NewestGoesFirst   = func(r *Rules, _ Config) {
		r.goesFirst = func(a, b *overdueRound) bool { return a.sinceMs > b.sinceMs }
	}
	CountedBatchesExpire = func(r *Rules, _ Config) {
		r.isRoundExpired = func(o *overdueRound, now uint64) bool { return o.round+acceptedRounds < now }
	}
	HubsHavePriority = func(r *Rules, _ Config) {
		r.priorityOf = func(m *Machine, s types.Signed[types.Overdue]) int {
			return 2 + m.hubs.all.Priority(s.Body.Round, s.Signer)
		}
	}
	PassesOnBeforeFetch = func(r *Rules, _ Config) {
		r.passOnLanes = func(m *Machine) {
			for _, p := range m.gossip.era.proposals {
				m.publish(p.msg, forwardTaus)
			}
			m.gossip.era.proposals = nil
		}
	}
)

// FirstErasCensor makes a node propose no overdue batch until the first fallback era has ended.
func FirstErasCensor(r *Rules, _ Config) {
	r.proposesOverdue = func(s types.Slot) bool { return s.Era >= 2 }
}

// FirstHubsIgnorePriorities makes the hubs of era 0 prefer the batch that they saw last, so that they can order any
// number of batches in a round.
func FirstHubsIgnorePriorities(r *Rules, _ Config) {
	var seen []types.Hash
	honest := r.priorityOf
	r.priorityOf = func(m *Machine, s types.Signed[types.Overdue]) int {
		if !m.hubs.isHub || m.rec.Era > 0 {
			return honest(m, s)
		}
		if !slices.Contains(seen, s.Body.Payload) {
			seen = append(seen, s.Body.Payload)
		}
		return 1 + slices.Index(seen, s.Body.Payload)
	}
}

// HasPayload reports whether the node has built or fetched the payload of a block.
func (m *Machine) HasPayload(block types.Hash) bool {
	n := m.forks.nodes[block]
	return n != nil && n.isAvailable
}

// CollectMachines returns a change that breaks no rule, and adds each running machine to the map.
func CollectMachines(machines map[types.OperatorIndex]*Machine) func(*Rules, Config) {
	return func(r *Rules, _ Config) {
		passOn := r.passOnLanes
		r.passOnLanes = func(m *Machine) {
			machines[m.self] = m
			passOn(m)
		}
	}
}
