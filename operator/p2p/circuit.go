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
	"github.com/espresso-avs/espresso/internal/backoff"
	"github.com/espresso-avs/espresso/internal/clock"
)

// Two operators that cannot dial each other connect through a third one, using a libp2p circuit
// (docs/adr/0013-circuits-between-operators.md). They run TLS and admission inside the circuit, as on any other
// connection, so the intermediary cannot read, alter or forge messages. Version 0.1.0 does not relay circuits, and is
// not asked for a reservation twice.
const (
	maxCircuitAttempts = 3        // How many peers are asked for a circuit before backing off.
	maxCircuits        = 32       // The connections that this node relays for one operator.
	circuitBuffer      = 32 << 10 // The size of each of a relayed connection's two buffers, in bytes.
	circuitRate        = 8 << 20  // The bytes per second that this node relays for one operator.
	circuitBurst       = 1 << 20  // The burst for circuitRate, in bytes.
	// How often to try replacing a relayed connection with a direct one.
	directRetryInterval = time.Minute
	reservationLife     = 10 * 365 * 24 * time.Hour // A relay reservation lasts as long as its connection.
)

// protoIdentity is the protocol for asking a peer for the libp2p identity of an operator that it is directly connected
// to.
var protoIdentity = Protocol{Name: "identity", MaxRequest: len(types.Address{}), MaxResponse: 64,
	Timeout: 2 * time.Second, Concurrent: 64, PerPeer: 8, Rate: 50}

// serveCircuits starts relaying connections between admitted operators that are directly connected to this node.
func (n *Network) serveCircuits() error {
	n.Handle(protoIdentity, n.serveIdentity)
	carrier, err := relay.New(&meteredHost{Host: n.host, network: n}, relay.WithACL(circuitRules{n}),
		relay.WithResources(relay.Resources{ReservationTTL: reservationLife, MaxReservations: maxPeers,
			MaxCircuits: maxCircuits, BufferSize: circuitBuffer,
			MaxReservationsPerIP: maxPeers, MaxReservationsPerASN: maxPeers}))
	if err != nil {
		return fmt.Errorf("start circuit relay: %w", err)
	}
	n.carrier = carrier
	return nil
}

func (n *Network) serveIdentity(_ context.Context, _ Caller, request []byte) ([]byte, error) {
	var operator types.Address
	if copy(operator[:], request) != len(request) || len(request) != len(operator) {
		return nil, errors.New("the request must be an operator address")
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	l := n.operators[operator]
	if l == nil || l.circuit || l.live.overdue.Load() {
		return nil, ErrNotFound
	}
	return []byte(l.id), nil
}

// circuitRules only allows relaying a connection if both ends are authenticated operators.
type circuitRules struct{ network *Network }

// AllowReserve implements relay.ACLFilter.
func (r circuitRules) AllowReserve(id peer.ID, _ ma.Multiaddr) bool {
	return r.network.linkOf(id) != nil
}

// AllowConnect implements relay.ACLFilter.
func (r circuitRules) AllowConnect(from peer.ID, _ ma.Multiaddr, to peer.ID) bool {
	return r.network.linkOf(from) != nil && r.network.linkOf(to) != nil
}

// meteredHost wraps the host to rate-limit the data that is relayed for each operator.
type meteredHost struct {
	host.Host
	network *Network
}

// SetStreamHandler implements host.Host.
func (h *meteredHost) SetStreamHandler(id protocol.ID, serve network.StreamHandler) {
	h.Host.SetStreamHandler(id, func(s network.Stream) {
		if l := h.network.linkOf(s.Conn().RemotePeer()); l != nil {
			serve(&meteredStream{s, h.network.ctx, l.relayLimiter})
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
	return &meteredStream{s, h.network.ctx, l.relayLimiter}, nil
}

// meteredStream limits reads to the relay rate of its operator.
type meteredStream struct {
	network.Stream
	ctx          context.Context //nolint:containedctx // This is Run's context, because libp2p reads without one.
	relayLimiter *rate.Limiter
}

func (s *meteredStream) Read(b []byte) (int, error) {
	n, err := s.Stream.Read(b[:min(len(b), circuitBurst)])
	if wait := s.relayLimiter.WaitN(s.ctx, n); wait != nil && err == nil {
		err = wait
	}
	return n, err
}

func newRelayLimiter() *rate.Limiter { return rate.NewLimiter(circuitRate, circuitBurst) }

// reserve asks a newly connected peer to relay connections from others to this node. It retries with backoff until it
// succeeds or the link ends. The first attempt can fail because it arrives before the peer has finished authenticating
// this node.
func (n *Network) reserve(l *link) {
	if l.circuit {
		return
	}
	limits := &n.cfg.Limits
	retry := backoff.New(limits.Backoff, limits.BackoffTo)
	for {
		ctx, cancel := context.WithTimeout(l.ctx, limits.Handshake)
		_, err := circuit.Reserve(network.WithNoDial(ctx, "connected"), n.host, peer.AddrInfo{ID: l.id})
		cancel()
		if err == nil {
			return
		}
		n.cfg.Log.Debug().Err(err).Stringer("operator", l.operator).Msg(
			"failed to reserve a relayed connection through another operator")
		unsupported := errors.Is(err, multistream.ErrNotSupported[protocol.ID]{})
		if unsupported || clock.Sleep(l.ctx, jitter(retry.Next())) != nil {
			return
		}
	}
}

// connectThrough connects to an operator through a connected peer of its mesh. It asks a few at random, so that a
// peer that drops relayed traffic is soon replaced, and an offline operator causes little work in a large committee.
func (n *Network) connectThrough(ctx context.Context, t *target) error {
	n.mu.Lock()
	var carriers []*link
	for _, l := range n.operators {
		inMesh := n.known[l.operator].Peering == PeeringMesh
		if inMesh && l.operator != t.operator && !l.circuit && !l.live.overdue.Load() {
			carriers = append(carriers, l)
		}
	}
	n.mu.Unlock()
	rand.Shuffle(len(carriers), func(i, j int) { carriers[i], carriers[j] = carriers[j], carriers[i] })
	err := ErrNoPeer
	for _, l := range carriers[:min(len(carriers), maxCircuitAttempts)] {
		answer, requestErr := n.Request(ctx, l.operator, protoIdentity, t.operator[:])
		if requestErr != nil {
			continue // This peer is not connected to the operator, or runs an older release.
		}
		if err = n.connectOver(ctx, l, peer.ID(answer), t); err == nil {
			return nil
		}
	}
	return fmt.Errorf("connect through other operators: %w", err)
}

// connectOver dials an operator through a relaying peer, using the libp2p identity that the peer reported. The
// handshake then verifies that the identity belongs to the operator.
func (n *Network) connectOver(ctx context.Context, carrier *link, id peer.ID, t *target) error {
	ctx, cancel := context.WithTimeout(ctx, n.cfg.Limits.Handshake)
	defer cancel()
	if err := id.Validate(); err != nil || id == n.host.ID() {
		return fmt.Errorf("operator %s returned an invalid identity for %s", carrier.operator, t.operator)
	}
	addr, err := ma.NewMultiaddr("/p2p/" + carrier.id.String() + "/p2p-circuit")
	if err != nil {
		return fmt.Errorf("build circuit address: %w", err)
	}
	conn, err := n.dial(ctx, id, Socket{Addr: addr})
	if err != nil {
		return fmt.Errorf("circuit through %s: %w", carrier.operator, err)
	}
	return n.admitAs(ctx, conn, t, addr)
}

// IsRelayed reports whether an operator is connected through a circuit. Data in a circuit cannot be overtaken, and uses
// a third operator's uplink, so downloads should prefer other sources.
func (n *Network) IsRelayed(operator types.Address) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	l := n.operators[operator]
	return l != nil && l.circuit
}

// isCircuit reports whether a connection is relayed through another operator.
func isCircuit(conn network.Conn) bool {
	_, err := conn.RemoteMultiaddr().ValueForProtocol(ma.P_CIRCUIT)
	return err == nil
}
