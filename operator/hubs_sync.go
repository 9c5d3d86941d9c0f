package operator

import (
	"context"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/internal/history"
)

// This file wires the startup checks and the optional features for a network with hubs (docs/internals/hubs.md).

// closingBlocks is the number of blocks before an epoch with hubs in which a node already rejects ciphertexts and
// fair transactions. The work for those that it has accepted can then finish in the mesh.
const closingBlocks = 64

// hubsAreDue reports whether a submission that is accepted now might be handled in an epoch with hubs.
func (n *Node) hubsAreDue() bool { return n.epochs.HubsWithin(closingBlocks) }

// hasHubs reports whether the next block is in an epoch with hubs.
func (n *Node) hasHubs() bool { return n.epochs.HubsWithin(0) }

func (n *Node) newestBlock() (*types.Block, error) { return n.disk.BlockAt(n.disk.Tip().Height) }

// checkpointHasHubs implements recovery.Config.CheckpointHasHubs.
func (n *Node) checkpointHasHubs(ctx context.Context) bool {
	source, ok := n.deps.L1.(history.CheckpointSource)
	if !ok {
		return false
	}
	a, err := source.LatestAnchor(ctx)
	return err == nil && a.Height > n.tip.Height && n.epochs.HadHubs(ctx, a.Height, a.Block)
}
