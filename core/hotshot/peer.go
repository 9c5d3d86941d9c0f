package hotshot

import "github.com/espresso-avs/espresso/core/types"

// Peer identifies the source of a message, so that the caller can respond to it or disconnect it. The empty value means
// no particular peer. Use PeerOf for an authenticated operator, because Rule R7(e) counts the operators that forward an
// era timeout.
type Peer string

// PeerOf returns the Peer for an operator's address.
func PeerOf(operator types.Address) Peer { return Peer(operator[:]) }

// Operator returns the address that was passed to PeerOf, or false if p was not created that way.
func (p Peer) Operator() (operator types.Address, ok bool) {
	return operator, copy(operator[:], p) == len(operator) && len(p) == len(operator)
}
