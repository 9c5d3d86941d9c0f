package operator

import (
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/internal/indexer"
)

// currentWithin returns the greatest age of the latest final block at which the node counts as caught up.
func (n *Node) currentWithin() time.Duration {
	return max(10*time.Second, 4*n.cfg.Consensus.ViewTimeout)
}

// isCurrent reports whether the final block at height h is one of the newest in the whole network.
func (n *Node) isCurrent(h types.Height) bool {
	return h+indexer.NewBlocks >= n.disk.Tip().Height && n.isRecent(h)
}

// isRecent reports whether the final block at height h was proposed within currentWithin.
func (n *Node) isRecent(h types.Height) bool {
	b, err := n.disk.BlockAt(h)
	return err == nil && n.deps.Now().Sub(indexer.ProposedAt(b)) < n.currentWithin()
}
