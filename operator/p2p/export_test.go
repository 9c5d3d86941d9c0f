package p2p

import (
	"net"
	"sync"
	"sync/atomic"

	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/protocol"
	"github.com/libp2p/go-libp2p/p2p/protocol/circuitv2/relay"
	ma "github.com/multiformats/go-multiaddr"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
)

// These constants let the external tests speak the protocol directly.
const (
	ChallengeBytes = challengeBytes
	ProofBytes     = proofBytes
)

// ProtocolID returns the ID of a protocol in the given domain.
func ProtocolID(d types.Domain, name string) protocol.ID { return protocolID(d.Separator(), name) }

// Prove signs a challenge as a peer would, with an arbitrary identity, operator and expiry.
func Prove(s Signer, id peer.ID, operator types.Address, expiry uint64, challenge types.Hash) ([]byte, error) {
	sig, err := s.Sign(types.PeerAuth{PeerIDHash: peerIDHash(id), Expiry: expiry, Challenge: challenge})
	p := proof{0, operator, expiry, sig}
	return p.encode(), err
}

// MaxIdle is the maximum number of streams that a node keeps for reuse.
const MaxIdle = maxIdle

// RejectFirstReservations makes a network that does not run yet reject each peer's first three requests to act as its
// relay. Peers that dial each other at the same time make more than one request even without retries.
func (n *Network) RejectFirstReservations() (err error) {
	if err := n.carrier.Close(); err != nil {
		return err
	}
	n.carrier, err = relay.New(&meteredHost{Host: n.host, network: n}, relay.WithInfiniteLimits(),
		relay.WithACL(&rejectFirst{circuitRules: circuitRules{n}}))
	return err
}

type rejectFirst struct {
	circuitRules
	attempts sync.Map
}

func (r *rejectFirst) AllowReserve(id peer.ID, _ ma.Multiaddr) bool {
	count, _ := r.attempts.LoadOrStore(id, new(atomic.Int32))
	return count.(*atomic.Int32).Add(1) > 3
}

// ServeOnlyReleasedProtocols removes the streams that version 0.2.0 does not serve.
func (n *Network) ServeOnlyReleasedProtocols() {
	for _, name := range []string{ClassPiece.String(), ClassBatch.String(), "request/" + protoProbe.Name} {
		n.host.RemoveStreamHandler(protocolID(n.separator, name))
	}
}

// SendNoPings keeps a running network from noticing dead connections, like version 0.4.0, by making them look busy.
func (n *Network) SendNoPings() {
	<-n.started
	go func() {
		for clock.Sleep(n.ctx, 2*checkInterval) == nil {
			for _, l := range n.activeLinks() {
				l.live.wire.received.Add(1)
			}
		}
	}()
}

// FirstSocket returns the socket of one of the network's links.
func (n *Network) FirstSocket() net.Conn { return n.activeLinks()[0].live.wire.Conn }

// CloseConnections closes the connections of all links.
func (n *Network) CloseConnections() {
	for _, l := range n.activeLinks() {
		n.closeLink(l)
	}
}

// MaxGuests is the number of places that guests share.
const MaxGuests = maxGuests

// GossipFrame returns the frame of a gossip message.
func GossipFrame(body []byte) []byte { return encodeGossipFrame([nonceBytes]byte{}, body) }
