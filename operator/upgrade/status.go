package upgrade

import (
	"maps"

	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
)

// Status describes the releases and protocol versions of the network, as this node sees them.
type Status struct {
	Protocol  types.Protocol    // The protocol of the current epoch.
	Latest    types.Protocol    // The highest protocol that this release supports.
	Next      types.Protocol    // The scheduled protocol, which equals Protocol if no change is scheduled.
	From      types.Epoch       // The epoch in which Next activates.
	Release   *registry.Release // The newest announced release, or nil.
	Operators map[types.Address]Peer
	// Outdated is set if the network has announced, scheduled or activated a protocol that this release does not
	// support.
	Outdated bool
	// Unsupported is set once the chain actually runs a protocol that this release does not support. It implies
	// Outdated.
	Unsupported bool
	Hubs        HubsStatus
	// Ready is the number of operators that are known to have signed for the change that is due. A leaf only counts
	// itself.
	Ready int
}

// HubsStatus describes the selection of hubs. Each size is the committee size at which hubs start. It is 0 if there is
// no selection, and types.NoHubs if hubs are turned off.
type HubsStatus struct {
	Announced uint16      // The size in the announcement that is in force.
	Size      uint16      // The size that applies to the current epoch.
	Next      uint16      // The scheduled size, which equals Size if no change is scheduled.
	From      types.Epoch // The epoch in which Next applies.
	Active    bool        // The current epoch has hubs.
}

// Status returns the current upgrade status. It does not access the network.
func (c *Coordinator) Status() Status {
	due, isDue := c.Due()
	c.mu.Lock()
	s := Status{
		Latest:      c.cfg.Latest,
		Release:     c.release,
		Operators:   maps.Clone(c.peers),
		Outdated:    c.outdated != nil || c.announcement != nil && c.announcement.Protocol > c.cfg.Latest,
		Unsupported: c.outdated != nil,
	}
	if isDue && due == c.collecting {
		signers, _ := c.signatures()
		s.Ready = signers.Count()
	}
	if c.announcement != nil {
		s.Hubs.Announced = c.announcement.HubsFrom()
	}
	c.mu.Unlock()
	agenda, err := c.cfg.Agenda()
	if err != nil {
		return s
	}
	s.Hubs.Size, s.Hubs.Next, s.Hubs.From = agenda.Now.HubsFrom, agenda.After.HubsFrom, agenda.After.Epoch
	if s.Hubs.Active = agenda.Now.Dialable != ""; agenda.Next.HubsFrom == s.Hubs.Next {
		s.Hubs.From = agenda.Next.Epoch
	}
	s.Protocol, s.Next, s.From = agenda.Now.Protocol, agenda.After.Protocol, agenda.After.Epoch
	if agenda.Next.Protocol == s.Next {
		s.From = agenda.Next.Epoch
	}
	s.Unsupported = s.Unsupported || s.Protocol > s.Latest
	s.Outdated = s.Outdated || s.Unsupported || s.Next > s.Latest
	return s
}

// NoteOutdated records that the chain has entered an epoch whose protocol this release does not support.
func (c *Coordinator) NoteOutdated(o hotshot.UnsupportedProtocol) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.outdated = &o
	c.cfg.Log.Error().Uint64("epoch", uint64(o.Epoch)).Uint16("protocol", uint16(o.Protocol)).Uint16("speaks",
		uint16(c.cfg.Latest)).
		Msg("the network has activated a protocol that this release does not support, so this node has stopped " +
			"signing; install the announced release and restart with the same data directory")
}

// warn logs an error, once per protocol, if the chain has scheduled a protocol that this release does not support.
func (c *Coordinator) warn() {
	agenda, err := c.cfg.Agenda()
	if err != nil || agenda.After.Protocol <= c.cfg.Latest {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.warned == agenda.After.Protocol {
		return
	}
	c.warned = agenda.After.Protocol
	c.cfg.Log.Error().Uint64("epoch", uint64(agenda.After.Epoch)).Uint16("protocol", uint16(agenda.After.Protocol)).
		Uint16("speaks", uint16(c.cfg.Latest)).
		Msg("the network has scheduled a protocol that this release does not support; install the announced release " +
			"before that epoch begins")
}
