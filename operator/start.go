package operator

import (
	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
)

// Start is the initial state of a chain, which must be identical on all nodes.
type Start struct {
	Domain  types.Domain
	Genesis *types.Block
	Params  types.Params
	// How many L1 blocks stake stays slashable for. A stake table expires after half of that.
	Window  uint64
	Tables  []*committee.Committee // The stake tables of epochs 0 and 1.
	Sockets []string               // The sockets of the operators in those tables.
	// Protocol is the protocol version of epochs 0 and 1. Zero means types.ProtocolBase.
	Protocol types.Protocol
	// HubsFrom is the committee size at which hubs start, if Tables already have committee.Terms.Dialable. Only tests
	// set it. A deployed network starts without hubs, and selects them with a header.
	HubsFrom uint16
}

func (s *Start) protocol() types.Protocol { return max(s.Protocol, types.ProtocolBase) }

// firstSchedule returns the epoch schedule at block 0.
func (s *Start) firstSchedule() hotshot.Agenda {
	return hotshot.FirstAgenda(s.Genesis, s.protocol()).WithHubs(s.HubsFrom, s.Tables[0].Dialable())
}

// FromRegistry converts the initial state that was read and validated from L1. It returns an error if a stake table is
// invalid.
func FromRegistry(s *registry.Start) (Start, error) {
	out := Start{Domain: s.Domain, Genesis: s.Block, Params: s.Params, Window: s.Window, Sockets: s.Sockets,
		Protocol: s.Protocol}
	for e := range types.Epoch(2) {
		c, err := s.Committee(e)
		if err != nil {
			return Start{}, err
		}
		out.Tables = append(out.Tables, c)
	}
	return out, nil
}
