package p2p

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"

	"github.com/espresso-avs/espresso/core/types"
)

// Admission runs on one stream that the dialer opens. Each signature covers the signer's libp2p identity, which TLS has
// authenticated, and the other side's fresh challenge. It can therefore be neither replayed nor relayed from another
// connection.
//
//	dialer   -> challenge
//	listener -> challenge, proof over the dialer's challenge
//	dialer   -> proof over the listener's challenge  (the dialer now accepts the listener's streams)
//	listener -> one byte: 1 for admitted, 0 for rejected
const (
	challengeBytes = 32
	proofBytes     = 1 + 8 + 20 + 8 + 64
	proofVersion   = 2
	proofLife      = 60 * time.Second
	maxProofLife   = time.Hour
	clockSkew      = 30 * time.Second
)

// proof is the wire form of a signed PeerAuth, which binds a network identity to an operator's BLS key. It omits the
// fields that the receiver already knows.
type proof struct {
	epoch    types.Epoch
	operator types.Address
	expiry   uint64
	sig      types.Signature
}

func (p *proof) encode() []byte {
	w := types.Writer{}
	w.U8(proofVersion)
	w.U64(uint64(p.epoch))
	w.Raw(p.operator[:])
	w.U64(p.expiry)
	w.Raw(p.sig[:])
	return w.Bytes()
}

func decodeProof(b []byte) (p proof, err error) {
	r := types.NewReader(b)
	if v := r.U8(); v != proofVersion {
		r.Fail("proof version %d, want %d", v, proofVersion)
	}
	p.epoch = types.Epoch(r.U64())
	r.Raw(p.operator[:])
	p.expiry = r.U64()
	r.Raw(p.sig[:])
	return p, r.Finish()
}

// prove returns this node's encoded proof of identity, which signs the other side's random challenge.
func (n *Network) prove(challenge types.Hash) ([]byte, error) {
	epoch, operator, ok := n.cfg.Members.Self()
	if !ok {
		return nil, errors.New("this node is not in any committee")
	}
	auth := types.PeerAuth{
		PeerIDHash: peerIDHash(n.host.ID()), Epoch: epoch, Expiry: uint64(n.cfg.Now().Add(proofLife).Unix()),
		Challenge: challenge,
	}
	sig, err := n.cfg.Signer.Sign(auth)
	if err != nil {
		return nil, fmt.Errorf("sign proof: %w", err)
	}
	p := proof{epoch, operator, auth.Expiry, sig}
	return p.encode(), nil
}

// check verifies a peer's proof of identity, and returns its operator address.
func (n *Network) check(id peer.ID, challenge types.Hash, b []byte) (types.Address, error) {
	p, err := decodeProof(b)
	if err != nil {
		return types.Address{}, offense(ReasonHello, "%v", err)
	}
	auth := types.PeerAuth{PeerIDHash: peerIDHash(id), Epoch: p.epoch, Expiry: p.expiry, Challenge: challenge}
	if err := n.cfg.Members.Verify(p.operator, auth, p.sig); err != nil {
		return types.Address{}, offense(ReasonNotMember, "%v", err)
	}
	if p.operator == n.cfg.Operator {
		return types.Address{}, offense(ReasonNotMember,
			"the peer uses this node's own key: running two nodes with one key leads to slashing")
	}
	ahead, now := n.noteClock(p.operator, p.expiry), n.cfg.Now()
	if p.expiry > uint64(now.Add(maxProofLife).Unix()) || p.expiry < uint64(now.Add(-clockSkew).Unix()) {
		return types.Address{}, offense(ReasonExpired, "this node's clock is %s that of operator %s", Ahead(ahead),
			p.operator)
	}
	return p.operator, nil
}

// proveAsDialer runs the dialer's side of the authentication handshake, and returns the peer's operator address.
func (n *Network) proveAsDialer(s network.Stream) (types.Address, error) {
	id := s.Conn().RemotePeer()
	mine, err := newChallenge()
	if err != nil {
		return types.Address{}, err
	}
	if _, err := s.Write(mine[:]); err != nil {
		return types.Address{}, fmt.Errorf("send challenge: %w", err)
	}
	var theirs types.Hash
	answer := make([]byte, proofBytes)
	if err := readAll(s, theirs[:], answer); err != nil {
		return types.Address{}, fmt.Errorf("read proof: %w", err)
	}
	operator, err := n.check(id, mine, answer)
	if err != nil {
		return types.Address{}, err
	}
	own, err := n.prove(theirs)
	if err != nil {
		return types.Address{}, err
	}
	l, err := n.expect(s.Conn(), operator)
	if err != nil {
		return operator, err
	}
	if err := finishHandshake(s, own); err != nil {
		n.cancelExpected(l)
		return operator, n.explainRejection(operator, err)
	}
	return operator, n.admit(l)
}

// finishHandshake sends the dialer's proof of identity, and waits for the listener to accept or reject it.
func finishHandshake(s network.Stream, own []byte) error {
	if _, err := s.Write(own); err != nil {
		return fmt.Errorf("send proof: %w", err)
	}
	var answer [1]byte
	if err := readAll(s, answer[:]); err != nil {
		return fmt.Errorf("read verdict: %w", err)
	}
	if answer[0] != 1 {
		return errors.New("the peer rejected this node: it does not know the key yet, or has banned it, " +
			"or has no free place")
	}
	return nil
}

// proveAsListener runs the listener's side of the authentication handshake.
func (n *Network) proveAsListener(s network.Stream) error {
	id := s.Conn().RemotePeer()
	var theirs types.Hash
	if err := readAll(s, theirs[:]); err != nil {
		return offense(ReasonHello, "read challenge: %v", err)
	}
	mine, err := newChallenge()
	if err != nil {
		return err
	}
	var own []byte
	if err := n.withProofSlot(func() (err error) { own, err = n.prove(theirs); return err }); err != nil {
		return err
	}
	if _, err := s.Write(append(mine[:], own...)); err != nil {
		return fmt.Errorf("send proof: %w", err)
	}
	answer := make([]byte, proofBytes)
	if err := readAll(s, answer); err != nil {
		return offense(ReasonHello, "read proof: %v", err)
	}
	var operator types.Address
	err = n.withProofSlot(func() (err error) { operator, err = n.check(id, mine, answer); return err })
	var l *link
	if err == nil {
		l, err = n.expect(s.Conn(), operator)
	}
	if err != nil {
		_, werr := s.Write([]byte{0})
		return errors.Join(err, werr)
	}
	if _, err := s.Write([]byte{1}); err != nil {
		n.cancelExpected(l)
		return fmt.Errorf("send verdict: %w", err)
	}
	return n.admit(l)
}

// withProofSlot runs a signing or verification step of an inbound handshake under a semaphore. The semaphore is not
// held while waiting for the peer, because an attacker could connect and then send nothing.
func (n *Network) withProofSlot(step func() error) error {
	select {
	case n.proofSlots <- struct{}{}:
		defer func() { <-n.proofSlots }()
		return step()
	case <-n.ctx.Done():
		return n.ctx.Err()
	}
}

func newChallenge() (c types.Hash, err error) {
	if _, err := rand.Read(c[:]); err != nil {
		return c, fmt.Errorf("generate challenge: %w", err)
	}
	return c, nil
}

func readAll(r io.Reader, parts ...[]byte) error {
	for _, p := range parts {
		if _, err := io.ReadFull(r, p); err != nil {
			return err
		}
	}
	return nil
}
