package p2p

import (
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/protocol"

	"github.com/espresso-avs/espresso/core/types"
)

// What the hostile tests need to speak the protocol by hand.
const (
	ChallengeBytes = challengeBytes
	ProofBytes     = proofBytes
)

// ProtocolID names a protocol of a domain.
func ProtocolID(d types.Domain, name string) protocol.ID { return protocolID(d.Separator(), name) }

// Prove signs a challenge as a peer would, under any identity, operator and expiry.
func Prove(s Signer, id peer.ID, operator types.Address, expiry uint64, challenge types.Hash) ([]byte, error) {
	sig, err := s.Sign(types.PeerAuth{PeerIDHash: peerIDHash(id), Expiry: expiry, Challenge: challenge})
	p := proof{0, operator, expiry, sig}
	return p.encode(), err
}

// MaxIdle bounds the streams that a node keeps for later requests.
const MaxIdle = maxIdle
