package upgrade

import (
	"maps"

	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
)

// Status is what a node knows of its network's programs and protocols.
type Status struct {
	Protocol  types.Protocol    // of the current epoch
	Latest    types.Protocol    // that this program speaks
	Next      types.Protocol    // that the chain changes to; the same as Protocol: none
	From      types.Epoch       // when it does
	Release   *registry.Release // the newest announced; nil: none is known
	Operators map[types.Address]Peer
	// Outdated: the network goes on with a protocol that this program does not speak, now or from an epoch on.
	Outdated bool
	// Unsupported is set once the chain actually runs such a protocol. It implies Outdated.
	Unsupported bool
}

// Status is cheap and waits for nobody.
func (c *Coordinator) Status() Status {
	c.mu.Lock()
	s := Status{
		Latest:      c.cfg.Latest,
		Release:     c.release,
		Operators:   maps.Clone(c.peers),
		Outdated:    c.outdated != nil || c.announcement != nil && c.announcement.Protocol > c.cfg.Latest,
		Unsupported: c.outdated != nil,
	}
	c.mu.Unlock()
	agenda, err := c.cfg.Agenda()
	if err != nil {
		return s
	}
	s.Protocol, s.Next, s.From = agenda.Now.Protocol, agenda.After.Protocol, agenda.After.Epoch
	if agenda.Next.Protocol == s.Next {
		s.From = agenda.Next.Epoch
	}
	s.Unsupported = s.Unsupported || s.Protocol > s.Latest
	s.Outdated = s.Outdated || s.Unsupported || s.Next > s.Latest
	return s
}

// NoteOutdated notes that the chain has passed into an epoch whose protocol this program does not speak.
func (c *Coordinator) NoteOutdated(o hotshot.UnsupportedProtocol) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.outdated = &o
	c.cfg.Log.Error().Uint64("epoch", uint64(o.Epoch)).Uint16("protocol", uint16(o.Protocol)).Uint16("speaks",
		uint16(c.cfg.Latest)).
		Msg("the network changed to a protocol that this program does not speak: it signs nothing more; install the " +
			"announced release on the same data directory")
}

// warn says once that the chain has fixed a change which this program cannot follow.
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
		Msg("the network changes to a protocol that this program does not speak: install the announced release " +
			"before that epoch begins")
}
