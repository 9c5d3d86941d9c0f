package epochs

import (
	"context"
	"fmt"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// Links sends requests to operators that are identified by their index in an epoch's committee.
type Links struct {
	Network p2p.Requester
	Tables  *Tables
}

// Request sends a request to one operator. The response is limited to limit bytes, if that is below the protocol's
// maximum.
func (l Links) Request(ctx context.Context, e types.Epoch, to types.OperatorIndex, p p2p.Protocol, body []byte,
	limit int) ([]byte, error) {
	operator, ok := l.Tables.Operator(e, to)
	if !ok {
		return nil, fmt.Errorf("operator %d of epoch %d is not known", to, e)
	}
	p.MaxResponse = min(limit, p.MaxResponse)
	return l.Network.Request(ctx, operator, p, body)
}
