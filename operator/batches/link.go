package batches

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// Protocol returns the p2p protocol for a kind of request, with its per-peer limits. A batch costs the receiver a
// decode, a hash and a disk write. A certificate costs up to one pairing, and a fetch costs a copy.
func Protocol(k Kind) p2p.Protocol {
	request, response := k.Limits()
	p := p2p.Protocol{MaxRequest: request, MaxResponse: response, Timeout: 5 * time.Second, Concurrent: 16,
		PerPeer: fetchesPerProposal, Rate: 100}
	switch k {
	case Disperse:
		p.Name = "batch"
	case Announce:
		p.Name = "batch-certificate"
	case supply:
		p.Name = "batch-supply"
	default:
		p.Name = "batch-fetch"
	}
	return p
}

// Link implements Network on top of the operators' p2p connections.
type Link struct {
	Network  p2p.Requester
	Operator func(types.Epoch, types.OperatorIndex) (types.Address, bool) // looks up a committee member
}

// Ask implements Network.
func (l Link) Ask(ctx context.Context, k Kind, e types.Epoch, to types.OperatorIndex, request []byte) ([]byte, error) {
	operator, ok := l.Operator(e, to)
	if !ok {
		return nil, fmt.Errorf("operator %d of epoch %d is not known", to, e)
	}
	return l.Network.Request(ctx, operator, Protocol(k), request)
}

// Handle registers the handlers for all kinds of request. Call it before the network starts.
func (ex *Exchange) Handle(h p2p.Registrar) {
	for _, k := range []Kind{Disperse, Announce, Fetch, supply} {
		h.Handle(Protocol(k), func(ctx context.Context, from p2p.Caller, request []byte) ([]byte, error) {
			response, err := ex.Serve(ctx, k, from.Operator, request)
			if errors.Is(err, ErrNotHere) {
				return nil, p2p.ErrNotFound
			}
			return response, err
		})
	}
}
