// Package portmap asks a home router to forward a TCP port, with NAT-PMP or UPnP.
//
// It uses the same libraries as libp2p's NAT manager. That manager is of no use itself, because it always requests a
// random external port, and an operator's port is fixed by its registration.
package portmap

import (
	"context"
	"fmt"
	"net/netip"
	"time"

	"github.com/rs/zerolog"
)

const (
	// RenewInterval is how often Update should be called. It is short, because a router forgets its mappings when it
	// restarts.
	RenewInterval = 30 * time.Second
	// lifetime is how long a mapping outlasts a node that has crashed.
	lifetime      = 10 * time.Minute
	updateTimeout = 20 * time.Second
	removeTimeout = time.Second
)

// Ports is a mapping from a port of the router's public address to a port of this machine.
type Ports struct{ External, Internal uint16 }

// router is a router that supports one of the protocols.
type router interface {
	protocol() string
	// add creates or renews a mapping. It fails if the router does not grant exactly these ports.
	add(ctx context.Context, p Ports) error
	remove(ctx context.Context, p Ports) error
	publicAddress(ctx context.Context) (netip.Addr, error)
}

// Mapper maintains one mapping, and logs every change of its state. It is not safe for concurrent use.
type Mapper struct {
	Log zerolog.Logger

	router router // Nil unless mapped exists.
	mapped Ports
	logged string // The state that was last logged.
}

// Update creates or renews the mapping, and removes an earlier one with other ports.
func (m *Mapper) Update(ctx context.Context, p Ports) {
	if p != m.mapped {
		m.Remove(ctx)
	}
	limited, cancel := context.WithTimeout(ctx, updateTimeout)
	defer cancel()
	var err error
	if m.router == nil || m.router.add(limited, p) != nil && ctx.Err() == nil {
		m.router, err = mapOnRouter(limited, p)
	}
	if m.mapped = p; ctx.Err() != nil {
		return
	}
	if err != nil {
		if m.changes("failed", p) {
			m.Log.Warn().Err(err).Uint16("port", p.External).Msg(
				"port mapping failed: enable UPnP or NAT-PMP on the router, or forward the port yourself")
		}
		return
	}
	public, _ := m.router.publicAddress(limited) // The mapping does not depend on it.
	if !m.changes(m.router.protocol()+public.String(), p) {
		return
	}
	m.Log.Info().Str("protocol", m.router.protocol()).Stringer("address", public).Uint16("port", p.External).
		Uint16("local_port", p.Internal).Msg("the router forwards the p2p port")
	if public.IsPrivate() || netip.MustParsePrefix("100.64.0.0/10").Contains(public) {
		m.Log.Warn().Stringer("address", public).Msg("the router has no public address: forward the port on the " +
			"router in front of it too, or ask your provider for a public IPv4 address")
	}
}

// changes records a state, and reports whether it differs from the previous one.
func (m *Mapper) changes(result string, p Ports) bool {
	before := m.logged
	m.logged = fmt.Sprint(result, p)
	return m.logged != before
}

// Remove removes the mapping, if there is one. It does so even if ctx has ended.
func (m *Mapper) Remove(ctx context.Context) {
	if m.router == nil {
		return
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), removeTimeout)
	defer cancel()
	if err := m.router.remove(ctx, m.mapped); err != nil {
		m.Log.Debug().Err(err).Msg("failed to remove the port mapping")
	}
	m.router = nil
}
