package operator

import (
	"context"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/epochs"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// This file connects consensus to gossipsub (docs/internals/gossip.md).

// receiveGossip implements p2p.Config.Gossip.
func (n *Node) receiveGossip(ctx context.Context, from types.Address, topic string, body []byte) error {
	group, ok := epochs.ParseGossipTopic(topic)
	if !ok || n.consensus == nil { // The node may still be fetching the state at a checkpoint.
		return p2p.ErrIgnore
	}
	return n.consensus.ReceiveGossip(ctx, from, hotshot.Topic(group), body)
}

// publishGossip implements consensus.Config.Gossip.
func (n *Node) publishGossip(topic hotshot.Topic, body []byte) {
	n.network.Gossip(epochs.GossipTopic(int(topic)), body)
}
