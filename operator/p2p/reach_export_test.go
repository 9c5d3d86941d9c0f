package p2p

import (
	"context"
	"time"

	"github.com/libp2p/go-libp2p/core/network"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
)

// NewSimulatedVisitor returns a Visitor on a simulated host.
func NewSimulatedVisitor(s Simulation, domain types.Domain, members []committee.Member) (*Visitor, error) {
	return newVisitor(&Config{Simulation: s}, domain, members, time.Now)
}

// RemoveSpeedTest removes the protocol that version 0.4.0 does not serve.
func (n *Network) RemoveSpeedTest() { n.host.RemoveStreamHandler(protocolID(n.separator, speedName)) }

// AnswerReachWith makes the network answer reachability checks as version 0.4.0 does, but without dialing. It reports
// the peer ID id, or a closed socket if id is empty.
func (n *Network) AnswerReachWith(id string) {
	n.handle(reachName, func(_ context.Context, s network.Stream) {
		defer closeStream(s)
		for range 2 {
			readBody(s, maxSocket)
			writeResponse(s, statusOK, nil)
		}
		if id == "" {
			writeResponse(s, statusRefused, nil)
			return
		}
		writeResponse(s, statusOK, []byte(id))
	})
}

// AskToDial reports whether a connected operator dials the socket on request.
func (n *Network) AskToDial(ctx context.Context, operator types.Address, socket string) bool {
	n.mu.Lock()
	l := n.operators[operator]
	n.mu.Unlock()
	return n.dialBack(ctx, witness{l, true}, socket) != socketUnknown
}
