package p2p

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/peerstore"
	"github.com/libp2p/go-libp2p/p2p/net/swarm"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/backoff"
	"github.com/espresso-avs/espresso/internal/clock"
)

// target is an operator that this node should be connected to. One goroutine dials it for as long as it is a target.
type target struct {
	operator types.Address
	text     string             // The socket as written in the stake table.
	socket   Socket             // If Addr is nil, the socket is missing or invalid.
	circuits bool               // Set if the operator is dialed through others while its socket is unreachable.
	stop     context.CancelFunc // Stops the goroutine.
	knownID  peer.ID            // Set by confirmDead for the next dial. Only the goroutine uses it.
	problem  string             // The error of the last dial. Guarded by Network.mu.
}

// target returns the existing target if it is unchanged, and creates one otherwise. The caller must hold mu.
func (n *Network) target(p Peer, socket Socket, circuits bool) *target {
	if t := n.targets[p.Operator]; t != nil && t.text == p.Socket && t.circuits == circuits {
		return t
	}
	t := &target{operator: p.Operator, text: p.Socket, socket: socket, circuits: circuits, stop: func() {}}
	if n.isRunning() { // Otherwise Run starts dialing.
		n.startDialing(t)
	}
	return t
}

func (n *Network) startDialing(t *target) {
	if t.socket.Addr == nil && !t.circuits {
		return
	}
	ctx, cancel := context.WithCancel(n.ctx)
	t.stop = cancel
	n.group.Go(func() error {
		defer cancel()
		n.keepConnected(ctx, t)
		return nil
	})
}

// keepConnected dials an operator until it is admitted, and again whenever the connection is lost. It uses exponential
// backoff with jitter, so that a restarted network does not dial in lockstep. In a mesh, the operator with the lower
// address makes its first attempt immediately, and the other waits, which avoids most simultaneous dials.
func (n *Network) keepConnected(ctx context.Context, t *target) {
	limits := &n.cfg.Limits
	losses := backoff.New(limits.Backoff, limits.BackoffTo)
	var delay time.Duration
	if t.circuits && bytes.Compare(n.cfg.Operator[:], t.operator[:]) >= 0 {
		delay = limits.Backoff
	}
	for unreachable := false; clock.Sleep(ctx, jitter(delay)) == nil; {
		if unreachable && t.circuits {
			_ = n.connectThrough(ctx, t) // If it fails, dialUntilLinked tries again and records the error.
		}
		l := n.dialUntilLinked(ctx, t)
		if l == nil {
			return
		}
		began := time.Now()
		unreachable = n.awaitLoss(ctx, t, l)
		// A peer that keeps closing new connections must not make this node repeat the handshake at full speed.
		if time.Since(began) >= limits.Handshake {
			losses.Reset()
		}
		delay = losses.Next()
	}
}

// dialUntilLinked returns the link to an operator as soon as there is one, whichever side dialed. It returns nil if ctx
// ends first.
func (n *Network) dialUntilLinked(ctx context.Context, t *target) *link {
	retry := backoff.New(n.cfg.Limits.Backoff, n.cfg.Limits.BackoffTo)
	for reached := false; ; {
		resumed := n.dialsResumed()
		err := n.connect(ctx, t)
		unreachable := errors.As(err, new(*unreachableError))
		if unreachable && t.circuits && !n.IsConnected(t.operator) {
			err = errors.Join(err, n.connectThrough(ctx, t))
		}
		if !unreachable && !reached { // The backoff of an outage must not apply to the first failed handshake after it.
			reached = true
			retry.Reset()
		}
		delay := retry.Next()
		n.mu.Lock()
		l := n.operators[t.operator]
		t.problem = ""
		if err != nil {
			t.problem = err.Error()
		}
		if unreachable {
			delay = min(delay, n.longestRedial())
		} else {
			resumed = nil
		}
		n.mu.Unlock()
		if l != nil {
			return l
		}
		n.metrics.dialFailed()
		n.cfg.Log.Debug().Err(err).Stringer("operator", t.operator).Str("socket", t.text).Msg("failed to dial peer")
		select {
		case <-time.After(jitter(delay)):
		case <-resumed:
		case <-ctx.Done():
			return nil
		}
	}
}

// awaitLoss returns when the operator's last link or ctx has ended, and reports whether its socket was unreachable just
// before. For a relayed connection, it also returns periodically, so that a direct connection can replace it.
func (n *Network) awaitLoss(ctx context.Context, t *target, l *link) (unreachable bool) {
	for l != nil {
		var again <-chan time.Time
		if l.circuit {
			again = time.After(jitter(directRetryInterval))
		}
		select {
		case <-l.live.suspected:
			unreachable = n.confirmDead(ctx, t, l) != nil && l.ctx.Err() != nil
		case <-l.ctx.Done():
			n.mu.Lock()
			ended := l
			if l = n.operators[t.operator]; l == ended {
				l = nil // The network is shutting down.
			}
			n.mu.Unlock()
			unreachable = unreachable && l == nil
		case <-again:
			return false
		case <-ctx.Done():
			return false
		}
	}
	return unreachable
}

// unreachableError means that no connection could be made to the operator's socket.
type unreachableError struct {
	socket Socket
	err    error
}

func (e *unreachableError) Error() string { return fmt.Sprintf("dial %s: %v", e.socket, e.err) }
func (e *unreachableError) Unwrap() error { return e.err }

// jitter returns a random duration between 0.5 and 1.5 times d.
func jitter(d time.Duration) time.Duration {
	if d <= 0 {
		return 0
	}
	return d/2 + rand.N(d)
}

// connect dials the operator and runs the authentication handshake. It returns nil if there is a direct connection,
// whichever side opened it.
func (n *Network) connect(ctx context.Context, t *target) error {
	n.mu.Lock()
	l, until := n.operators[t.operator], n.bans[t.operator]
	n.mu.Unlock()
	id := cmp.Or(t.socket.ID, t.knownID)
	t.knownID = ""
	if l != nil && !l.circuit {
		return nil
	}
	if n.cfg.Now().Before(until) {
		return offense(ReasonBanned, "until %s", until.Format(time.TimeOnly))
	}
	if t.socket.Addr == nil {
		return &unreachableError{t.socket, errors.New("the operator has no socket")}
	}
	ctx, cancel := context.WithTimeout(ctx, n.cfg.Limits.Handshake)
	defer cancel()
	if id == "" {
		var err error
		if id, err = n.identify(ctx, t.socket); err != nil {
			return &unreachableError{t.socket, err}
		}
	}
	if id == n.host.ID() {
		return errors.New("the socket belongs to this node")
	}
	conn, err := n.dial(network.WithForceDirectDial(ctx, "its own socket"), id, t.socket)
	if err != nil {
		return &unreachableError{t.socket, err}
	}
	return n.admitAs(ctx, conn, t, t.socket)
}

// identify returns the libp2p identity of the node that listens at a socket.
func (n *Network) identify(ctx context.Context, socket Socket) (peer.ID, error) {
	ctx, cancel := context.WithTimeout(ctx, n.cfg.Limits.Handshake)
	defer cancel()
	return learnID(ctx, &n.cfg, socket.Addr)
}

// admitAs runs the authentication handshake on a dialed connection, and checks that the peer is the intended operator.
func (n *Network) admitAs(ctx context.Context, conn network.Conn, t *target, at fmt.Stringer) error {
	operator, err := n.hello(ctx, conn)
	if err != nil {
		n.refused(conn, err)
		return errors.Join(fmt.Errorf("admission at %s: %w", at, err), conn.Close())
	}
	if operator != t.operator {
		return offense(ReasonOtherKey, "found a different operator, %s, at %s", operator, at)
	}
	return nil
}

func (n *Network) dial(ctx context.Context, id peer.ID, socket Socket) (network.Conn, error) {
	n.host.Peerstore().ClearAddrs(id) // Drop stale addresses, such as an old route through a relay.
	n.host.Peerstore().AddAddr(id, socket.Addr, peerstore.TempAddrTTL)
	if s, ok := n.host.Network().(*swarm.Swarm); ok {
		s.Backoff().Clear(id) // Disable libp2p's dial backoff, because keepConnected has its own.
	}
	return n.host.Network().DialPeer(ctx, id)
}

// hello runs the dialer's side of the authentication handshake on a connection.
func (n *Network) hello(ctx context.Context, conn network.Conn) (types.Address, error) {
	s, err := n.open(ctx, conn, protocolID(n.separator, "hello"))
	if err != nil {
		return types.Address{}, fmt.Errorf("%w (another chain or AVS?)", err)
	}
	defer closeStream(s)
	if err := s.SetDeadline(time.Now().Add(n.cfg.Limits.Handshake)); err != nil {
		return types.Address{}, err
	}
	return n.proveAsDialer(s)
}
