package p2p

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/libp2p/go-libp2p/core/network"

	"github.com/espresso-avs/espresso/core/types"
)

// A guest is an admitted operator that the topology does not connect to this node (PeeringGuest). Guests share a few
// places, so the number of connections does not depend on how many operators dial this node. The side that dialed
// closes a guest's connection when it no longer needs it. The other side only closes it to free a place.
const (
	maxGuests = 32
	// guestIdle is the time without requests after which a guest's connection is idle.
	guestIdle = 5 * time.Second
	// guestTurn is how long a busy guest keeps its place if other operators want one.
	guestTurn = 15 * time.Second
	// firstRequest is how long a new connection is reserved for the request that it was dialed for.
	firstRequest = time.Second
	// placePoll is how often a request checks for a free place.
	placePoll = 50 * time.Millisecond
	// demandBackoff is how long requests to an operator fail at once after a failed dial.
	demandBackoff = 5 * time.Second
)

// usage records the requests on a link, except for probes. Its times are measured from Network.created.
type usage struct {
	opened   time.Duration
	demanded bool // Set if the link was dialed for a request.
	guest    atomic.Bool
	asking   atomic.Int32 // The open requests of this node. It only grows while Network.mu is held.
	serving  atomic.Int32 // The open requests of the peer.
	lastEnd  atomic.Int64 // When the last request ended, or 0.
}

// idleFor returns for how long the link has had no request.
func (u *usage) idleFor(now time.Duration) time.Duration {
	if u.asking.Load() > 0 || u.serving.Load() > 0 {
		return 0
	}
	return now - max(u.opened, time.Duration(u.lastEnd.Load()))
}

// endRequest records the end of a request that was counted in open.
func (n *Network) endRequest(l *link, open *atomic.Int32) {
	l.usage.lastEnd.Store(int64(time.Since(n.created)))
	open.Add(-1)
}

// yieldsToPeer reports whether a guest gives up its place to an operator that has dialed this node.
func yieldsToPeer(u *usage, now time.Duration) bool {
	return u.idleFor(now) >= guestIdle || now-u.opened >= guestTurn
}

// yieldsToSelf reports whether a guest gives up its place because this node needs it.
func yieldsToSelf(u *usage, now time.Duration) bool {
	return u.lastEnd.Load() != 0 || now-u.opened >= firstRequest
}

// freePlaces evicts the guests that have been idle the longest until the wanted number of places is free, and reports
// whether it succeeded. It never interrupts a request of this node. The caller must hold mu.
func (n *Network) freePlaces(wanted int, yields func(*usage, time.Duration) bool) bool {
	for now := time.Since(n.created); ; {
		taken := n.demanding
		var idlest *link
		for _, l := range n.links {
			u := &l.usage
			if !u.guest.Load() {
				continue
			}
			taken++
			if u.asking.Load() == 0 && yields(u, now) && (idlest == nil || u.idleFor(now) > idlest.usage.idleFor(now)) {
				idlest = l
			}
		}
		if taken+wanted <= maxGuests || idlest == nil {
			return taken+wanted <= maxGuests
		}
		n.dismiss(idlest)
	}
}

// dismiss closes a guest's connection in the background. The caller must hold mu.
func (n *Network) dismiss(l *link) {
	n.forget(l)
	l.end()
	if !n.closing {
		n.group.Go(func() error { n.closePeer(l.id); return nil })
	}
}

// dismissGuests closes the connections that this node dialed and no longer needs, and those that have no place after a
// change of the topology.
func (n *Network) dismissGuests() {
	n.mu.Lock()
	defer n.mu.Unlock()
	if !n.hasGuests {
		return
	}
	now := time.Since(n.created)
	for _, l := range n.links {
		if u := &l.usage; u.guest.Load() && l.conn.Stat().Direction == network.DirOutbound {
			if idle := u.idleFor(now); idle >= guestIdle || idle > 0 && !u.demanded {
				n.dismiss(l)
			}
		}
	}
	n.freePlaces(0, yieldsToSelf)
}

// demand is a dial for one or more requests.
type demand struct {
	done chan struct{}
	err  error // Valid once done is closed. Writing it requires Network.mu.
}

// isDemanded reports whether a request is dialing the operator. The caller must hold mu.
func (n *Network) isDemanded(operator types.Address) bool {
	d := n.demands[operator]
	return d != nil && d.err == nil
}

// beginRequest returns the link to an operator, on which it has counted a request in usage.asking. It dials an operator
// that is not kept connected. It waits for at most Limits.Handshake for a free place. Its errors wrap ErrNoPeer.
func (n *Network) beginRequest(ctx context.Context, to types.Address) (*link, error) {
	for began := time.Now(); ; {
		l, d, err := n.linkOrDemand(to)
		if l != nil || err != nil {
			return l, err
		}
		var done <-chan struct{}
		var poll <-chan time.Time
		if d != nil {
			done = d.done
		} else {
			poll = time.After(placePoll)
		}
		select {
		case <-ctx.Done():
			return nil, fmt.Errorf("%w: %w", ErrNoPeer, ctx.Err())
		case <-poll:
			if time.Since(began) >= n.cfg.Limits.Handshake {
				return nil, fmt.Errorf("%w: all places for connections are in use", ErrNoPeer)
			}
		case <-done:
			if d.err != nil {
				return nil, fmt.Errorf("%w: %w", ErrNoPeer, d.err)
			}
			return n.beginOnNewLink(to)
		}
	}
}

// beginOnNewLink is like beginRequest after a successful dial. It fails if the peer has already closed the connection.
func (n *Network) beginOnNewLink(to types.Address) (*link, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	l := n.operators[to]
	if l == nil {
		return nil, ErrNoPeer
	}
	l.usage.asking.Add(1)
	return l, nil
}

// linkOrDemand returns the link to an operator with a request counted on it, or the dial to wait for. It returns
// neither if no place is free.
func (n *Network) linkOrDemand(to types.Address) (*link, *demand, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if l := n.operators[to]; l != nil {
		l.usage.asking.Add(1)
		return l, nil, nil
	}
	p := n.known[to]
	if p.Peering < PeeringAccept || !n.isRunning() {
		return nil, nil, ErrNoPeer
	}
	if d := n.demands[to]; d != nil {
		return nil, d, nil
	}
	socket, err := dialableSocket(p.Socket)
	if err != nil {
		return nil, nil, ErrNoPeer
	}
	if !n.freePlaces(1, yieldsToSelf) {
		return nil, nil, nil
	}
	d := &demand{done: make(chan struct{})}
	n.demands[to] = d
	n.demanding++
	n.group.Go(func() error { n.dialOnDemand(d, &target{operator: to, socket: socket}); return nil })
	return nil, d, nil
}

// dialOnDemand dials once. It outlives the request, so that the retry of a request with a short timeout succeeds.
func (n *Network) dialOnDemand(d *demand, t *target) {
	defer close(d.done)
	err := n.connect(n.ctx, t)
	n.mu.Lock()
	defer n.mu.Unlock()
	n.demanding--
	if err == nil || n.operators[t.operator] != nil {
		delete(n.demands, t.operator)
		return
	}
	d.err = err
	n.metrics.dialFailed()
	time.AfterFunc(demandBackoff, func() {
		n.mu.Lock()
		defer n.mu.Unlock()
		delete(n.demands, t.operator)
	})
}
