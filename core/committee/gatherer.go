package committee

import "github.com/espresso-avs/espresso/core/types"

// Gatherer returns the hub that adds up the dealings for the next epoch's coin in one part of the epoch
// (docs/internals/gossip.md#the-coin). It is one of the hubs that lead.
func (h *Hubs) Gatherer(part uint64) types.OperatorIndex { return h.leader(h.random('w', part, 0)) }
