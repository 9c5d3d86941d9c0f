package operator

import (
	"context"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// receiveGossip handles a message from gossipsub (see p2p.Config.Gossip).
func (n *Node) receiveGossip(context.Context, types.Address, string, []byte) error {
	return p2p.ErrIgnore
}
