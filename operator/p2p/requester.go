package p2p

import (
	"context"

	"github.com/espresso-avs/espresso/core/types"
)

// Requester sends a request to one operator and returns the response. It is implemented by *Network.
type Requester interface {
	Request(ctx context.Context, to types.Address, p Protocol, body []byte) ([]byte, error)
}

// Registrar registers request handlers, before the network runs. It is implemented by *Network.
type Registrar interface {
	Handle(p Protocol, serve Serve)
}
