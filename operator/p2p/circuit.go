package p2p

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/protocol"
	circuit "github.com/libp2p/go-libp2p/p2p/protocol/circuitv2/client"
	"github.com/libp2p/go-libp2p/p2p/protocol/circuitv2/relay"
	ma "github.com/multiformats/go-multiaddr"
	"github.com/multiformats/go-multistream"
	"golang.org/x/time/rate"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
)

// Two operators that cannot dial each other connect through a third one: a libp2p circuit, inside of which they do TLS
// and admission as on any connection (docs/adr/0013-circuits-between-operators.md). Whoever lies between can read,
// change and forge nothing. Operators of version 0.1.0 carry no circuits and are not asked twice.
const (
	maxCarriers     = 3                         // are tried before the next pause between dials
	maxCircuits     = 32                        // of one operator through this node
	circuitBuffer   = 32 << 10                  // bytes, two for each circuit
	circuitRate     = 8 << 20                   // bytes per second that this node carries for one operator
	circuitBurst    = 1 << 20                   // bytes
	directAgain     = time.Minute               // between two tries to replace a circuit by a direct connection
	reservationLife = 10 * 365 * 24 * time.Hour // it ends with the connection
)

// protoIdentity: an operator's address in, the libp2p identity under which the asked one is connected with it out.
var protoIdentity = Protocol{Name: "identity", MaxRequest: len(types.Address{}), MaxResponse: 64,
	Timeout: 2 * time.Second, Concurrent: 64, PerPeer: 8, Rate: 50}

// serveCircuits carries connections between admitted operators that are connected with this node directly.
func (n *Network) serveCircuits() error {
	n.Handle(protoIdentity, n.serveIdentity)
	carrier, err := relay.New(&meteredHost{Host: n.host, network: n}, relay.WithACL(circuitRules{n}),
		relay.WithResources(relay.Resources{ReservationTTL: reservationLife, MaxReservations: maxPeers,
			MaxCircuits: maxCircuits, BufferSize: circuitBuffer,
			MaxReservationsPerIP: maxPeers, MaxReservationsPerASN: maxPeers}))
	if err != nil {
		return fmt.Errorf("offer circuits: %w", err)
	}
	n.carrier = carrier
	return nil
}

func (n *Network) serveIdentity(_ context.Context, _ Caller, request []byte) ([]byte, error) {
	var operator types.Address
	if copy(operator[:], request) != len(request) || len(request) != len(operator) {
		return nil, errors.New("want the address of an operator")
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	l := n.operators[operator]
	if l == nil || isCircuit(l.conn) {
		return nil, ErrNotFound
	}
	return []byte(l.id), nil
}

// circuitRules admit operators only, at both ends.
type circuitRules struct{ network *Network }

// AllowReserve implements relay.ACLFilter.
func (r circuitRules) AllowReserve(id peer.ID, _ ma.Multiaddr) bool {
	return r.network.linkOf(id) != nil
}

// AllowConnect implements relay.ACLFilter.
func (r circuitRules) AllowConnect(from peer.ID, _ ma.Multiaddr, to peer.ID) bool {
	return r.network.linkOf(from) != nil && r.network.linkOf(to) != nil
}

// meteredHost is the host with a bound on what it carries for each operator.
type meteredHost struct {
	host.Host
	network *Network
}

// SetStreamHandler implements host.Host.
func (h *meteredHost) SetStreamHandler(id protocol.ID, serve network.StreamHandler) {
	h.Host.SetStreamHandler(id, func(s network.Stream) {
		if l := h.network.linkOf(s.Conn().RemotePeer()); l != nil {
			serve(&meteredStream{s, h.network.ctx, l.carried})
			return
		}
		reset(s)
	})
}

// NewStream implements host.Host.
func (h *meteredHost) NewStream(ctx context.Context, to peer.ID, ids ...protocol.ID) (network.Stream, error) {
	l := h.network.linkOf(to)
	if l == nil {
		return nil, ErrNoPeer
	}
	s, err := h.Host.NewStream(ctx, to, ids...)
	if err != nil {
		return nil, err
	}
	return &meteredStream{s, h.network.ctx, l.carried}, nil
}

// meteredStream reads no faster than its operator may send through this node.
type meteredStream struct {
	network.Stream
	ctx     context.Context //nolint:containedctx // Run's: libp2p reads without one
	carried *rate.Limiter
}

func (s *meteredStream) Read(b []byte) (int, error) {
	n, err := s.Stream.Read(b[:min(len(b), circuitBurst)])
	if wait := s.carried.WaitN(s.ctx, n); wait != nil && err == nil {
		err = wait
	}
	return n, err
}

func newCarried() *rate.Limiter { return rate.NewLimiter(circuitRate, circuitBurst) }

// reserve lets others reach this node through the peer of a new link. It retries with backoff until it succeeds or
// the link ends. The first attempt can fail because it arrives before the peer has finished admitting this node.
func (n *Network) reserve(l *link) {
	if isCircuit(l.conn) {
		return
	}
	limits := &n.cfg.Limits
	for backoff := limits.Backoff; ; backoff = min(2*backoff, limits.BackoffTo) {
		ctx, cancel := context.WithTimeout(l.ctx, limits.Handshake)
		_, err := circuit.Reserve(network.WithNoDial(ctx, "connected"), n.host, peer.AddrInfo{ID: l.id})
		cancel()
		if err == nil {
			return
		}
		n.cfg.Log.Debug().Err(err).Stringer("operator", l.operator).Msg("circuit reservation failed")
		if errors.Is(err, multistream.ErrNotSupported[protocol.ID]{}) || clock.Sleep(l.ctx, jitter(backoff)) != nil {
			return
		}
	}
}

// connectThrough connects with an operator through a few of those that are connected, one after another in random
// order: one that drops what it carries is soon followed by another.
func (n *Network) connectThrough(ctx context.Context, t *target) error {
	n.mu.Lock()
	var carriers []*link
	for _, l := range n.operators {
		if l.operator != t.operator && !isCircuit(l.conn) {
			carriers = append(carriers, l)
		}
	}
	n.mu.Unlock()
	rand.Shuffle(len(carriers), func(i, j int) { carriers[i], carriers[j] = carriers[j], carriers[i] })
	err, tried := ErrNoPeer, 0
	for _, l := range carriers {
		answer, ask := n.Request(ctx, l.operator, protoIdentity, t.operator[:])
		if ask != nil {
			continue // not connected with it, or of another version
		}
		if err = n.connectOver(ctx, l, peer.ID(answer), t); err == nil {
			return nil
		}
		if tried++; tried == maxCarriers {
			break
		}
	}
	return fmt.Errorf("through other operators: %w", err)
}

// connectOver takes the carrier's word for the identity: admission tells whether it was true.
func (n *Network) connectOver(ctx context.Context, carrier *link, id peer.ID, t *target) error {
	ctx, cancel := context.WithTimeout(ctx, n.cfg.Limits.Handshake)
	defer cancel()
	if err := id.Validate(); err != nil || id == n.host.ID() {
		return fmt.Errorf("operator %s names no identity of %s", carrier.operator, t.operator)
	}
	addr, err := ma.NewMultiaddr("/p2p/" + carrier.id.String() + "/p2p-circuit")
	if err != nil {
		return fmt.Errorf("address of a circuit: %w", err)
	}
	conn, err := n.dial(ctx, id, Socket{Addr: addr})
	if err != nil {
		return fmt.Errorf("circuit through %s: %w", carrier.operator, err)
	}
	return n.admitAs(ctx, conn, t, addr)
}

// closeCircuit gives up a circuit that another connection has taken over from, for others pay for it. What was written
// has a while to arrive.
func (n *Network) closeCircuit(l *link) {
	if !isCircuit(l.conn) {
		return
	}
	time.AfterFunc(n.cfg.Limits.Handshake, func() {
		if now := n.linkOf(l.id); now != nil && now.conn == l.conn {
			return
		}
		if err := l.conn.Close(); err != nil {
			n.cfg.Log.Debug().Err(err).Stringer("operator", l.operator).Msg("close circuit")
		}
	})
}

// isCircuit reports that a connection goes through another operator.
func isCircuit(conn network.Conn) bool {
	_, err := conn.RemoteMultiaddr().ValueForProtocol(ma.P_CIRCUIT)
	return err == nil
}
