package p2p

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/libp2p/go-libp2p/core/crypto"
	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/protocol"
	ma "github.com/multiformats/go-multiaddr"
	manet "github.com/multiformats/go-multiaddr/net"
	"github.com/multiformats/go-multistream"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
)

// ErrOlder means that the operator runs a release that does not support reachability checks.
var ErrOlder = errors.New("the operator's release does not support reachability checks")

// Visitor tests the connectivity between this machine and running operators, without authenticating or signing
// anything. It is used to diagnose a machine before its node runs, or while that node is stopped or failing.
type Visitor struct {
	host    host.Host
	cfg     *Config
	domain  types.Domain
	members *Committees
	now     func() time.Time
}

// Visit holds the results of a connectivity check against one operator.
type Visit struct {
	RoundTrip time.Duration
	Ahead     time.Duration // How far this machine's clock is ahead, accurate to half a second.
	Up, Down  float64       // Rough speeds in bytes per second, or 0. Visitor.Bandwidth measures them.
	Answers   string        // The peer ID that the operator found when it dialed this machine back, if any.
	Closed    bool          // Set if the operator could not dial this machine back.
}

// NewVisitor returns a Visitor that can test connectivity to the given members. It listens on the given sockets, if
// any, so that operators can dial it back.
func NewVisitor(listen []string, domain types.Domain, members []committee.Member,
	now func() time.Time) (*Visitor, error) {
	for _, text := range listen {
		if err := tryListening(text); err != nil {
			return nil, err
		}
	}
	return newVisitor(&Config{Listen: listen}, domain, members, now)
}

func newVisitor(cfg *Config, domain types.Domain, members []committee.Member, now func() time.Time) (*Visitor, error) {
	identity, _, err := crypto.GenerateEd25519Key(rand.Reader)
	if err != nil {
		return nil, fmt.Errorf("generate network key: %w", err)
	}
	cfg.Identity, cfg.Name, cfg.Limits = identity, "doctor", DefaultLimits()
	h, err := newHost(cfg)
	if err != nil {
		return nil, err
	}
	known := NewCommittees(domain, types.Address{})
	known.Admit(members)
	return &Visitor{host: h, cfg: cfg, domain: domain, members: known, now: now}, nil
}

// tryListening checks that a port is free, because libp2p would only log the failure.
func tryListening(text string) error {
	socket, err := ParseSocket(text)
	if err != nil {
		return err
	}
	l, err := manet.Listen(socket.Addr)
	if err != nil {
		return fmt.Errorf("listen on %s: %w", text, err)
	}
	return l.Close()
}

// ID returns the visitor's libp2p peer ID.
func (v *Visitor) ID() string { return v.host.ID().String() }

// Listens returns the sockets that the visitor listens on.
func (v *Visitor) Listens() (out []string) {
	for _, a := range v.host.Network().ListenAddresses() {
		if port(a) != "" { // Skip the address for relayed connections.
			out = append(out, a.String())
		}
	}
	return out
}

// Close closes the visitor's listeners and connections.
func (v *Visitor) Close() error { return v.host.Close() }

// visitLoad is the test data of a Visit in bytes. It fills several packets, but does not delay a slow link.
const visitLoad = 16 << 10

// Visit connects to an operator, reads its clock, exchanges test data, and asks it to dial the socket own. That socket
// is "host:port", a multiaddr, or ":port" for the address that the operator sees. The operator only dials that address
// or one from the stake table. If the error is ErrOlder, the result still holds what was measured.
func (v *Visitor) Visit(ctx context.Context, to Peer, own string) (Visit, error) {
	out, err := v.visit(ctx, to, own, visitLoad)
	if out.Closed && !mayHaveIPVersion(ctx, to.Socket, own) {
		out.Closed = false
	}
	return out, err
}

// mayHaveIPVersion reports whether the operator at the socket theirs can be expected to have the IP version of the
// socket own. Version 0.4.0 reports any socket as closed if it lacks that IP version.
func mayHaveIPVersion(ctx context.Context, theirs, own string) bool {
	from, fromErr := ParseSocket(theirs)
	to, toErr := ParseSocket(own)
	if fromErr != nil || toErr != nil || to.ip().IsUnspecified() {
		return true
	}
	has, needs := resolvedIPVersion(ctx, from.Addr), resolvedIPVersion(ctx, to.Addr)
	return has == 0 || needs == 0 || has == needs
}

func (v *Visitor) visit(ctx context.Context, to Peer, own string, load int) (out Visit, err error) {
	connecting, cancel := context.WithTimeout(ctx, reachTimeout)
	defer cancel()
	id, err := v.connect(connecting, to)
	if err != nil {
		return out, err
	}
	defer func() { _ = v.host.Network().ClosePeer(id) }() // The visit is over, so the error does not matter.
	ctx, cancel = context.WithTimeout(ctx, reachTimeout)
	defer cancel()
	if err := v.readClock(ctx, id, to.Operator, &out); err != nil {
		return out, err
	}
	s, err := v.open(ctx, id, reachName)
	if err != nil {
		return out, err
	}
	defer reset(s)
	err = requestReach(s, own, load, &out, func([]byte) {})
	return out, err
}

// connect dials an operator's socket, and returns the ID of the peer that responds.
func (v *Visitor) connect(ctx context.Context, to Peer) (peer.ID, error) {
	socket, err := ParseSocket(to.Socket)
	if err != nil {
		return "", err
	}
	if socket.ip().IsLinkLocalUnicast() { // Cloud metadata services use link-local addresses, and operators do not.
		return "", fmt.Errorf("refusing to dial the link-local socket %s", socket)
	}
	// Unlike libp2p's dialer, learnID reports which step has timed out, so it also runs if the ID is known.
	id, err := learnID(ctx, v.cfg, socket.Addr)
	if err != nil {
		return "", &unreachableError{socket, err}
	}
	if socket.ID != "" && socket.ID != id {
		return "", fmt.Errorf("the node at %s has a different network identity, %s", socket, id)
	}
	if err := v.host.Connect(ctx, peer.AddrInfo{ID: id, Addrs: []ma.Multiaddr{socket.Addr}}); err != nil {
		return "", &unreachableError{socket, err}
	}
	return id, nil
}

// readClock starts an authentication handshake and abandons it after the operator's proof, whose expiry reveals the
// operator's time.
func (v *Visitor) readClock(ctx context.Context, id peer.ID, operator types.Address, out *Visit) error {
	s, err := v.open(ctx, id, "hello")
	if err != nil {
		return err
	}
	defer reset(s)
	challenge, err := newChallenge()
	if err != nil {
		return err
	}
	asked := time.Now()
	if _, err := s.Write(challenge[:]); err != nil {
		return fmt.Errorf("send challenge: %w", err)
	}
	var theirs types.Hash
	answer := make([]byte, proofBytes)
	if err := readAll(s, theirs[:], answer); err != nil {
		return fmt.Errorf("read proof: %w", err)
	}
	out.RoundTrip = time.Since(asked)
	p, err := decodeProof(answer)
	if err != nil {
		return err
	}
	auth := types.PeerAuth{PeerIDHash: peerIDHash(id), Epoch: p.epoch, Expiry: p.expiry, Challenge: challenge}
	if err := v.members.Verify(p.operator, auth, p.sig); err != nil || p.operator != operator {
		return fmt.Errorf("the node at that socket is not operator %s", operator)
	}
	// A proof's expiry is truncated to whole seconds, so add half a second to center the estimate.
	const cut = time.Second / 2
	out.Ahead = v.now().Sub(time.Unix(int64(p.expiry), 0).Add(cut - proofLife))
	return nil
}

func perSecond(bytes int, took time.Duration) float64 {
	return float64(bytes) / max(took, time.Microsecond).Seconds()
}

// timedReader records when the first byte was read.
type timedReader struct {
	io.Reader
	first time.Time
}

func (r *timedReader) Read(b []byte) (int, error) {
	n, err := r.Reader.Read(b)
	if n > 0 && r.first.IsZero() {
		r.first = time.Now()
	}
	return n, err
}

// open opens a stream and negotiates its protocol immediately. It returns ErrOlder if the operator does not support the
// protocol.
func (v *Visitor) open(ctx context.Context, id peer.ID, name string) (network.Stream, error) {
	s, err := v.host.NewStream(ctx, id, protocolID(v.domain.Separator(), name))
	if errors.As(err, new(multistream.ErrNotSupported[protocol.ID])) {
		return nil, ErrOlder
	}
	if err != nil {
		return nil, fmt.Errorf("open stream: %w", err)
	}
	deadline, _ := ctx.Deadline()
	if err := s.SetDeadline(deadline); err != nil {
		reset(s)
		return nil, err
	}
	return s, nil
}
