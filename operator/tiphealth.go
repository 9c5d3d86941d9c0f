package operator

import (
	"fmt"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/internal/indexer"
)

// chainService returns the health check's "chain" entry. It is down if the node serves no new blocks, or if one of the
// components that read them is too far behind. Gaps in older blocks do not affect it.
func (v *apiView) chainService() api.Service {
	s := v.progress.ChainService(v.stallAfter)
	indexed, tip := v.progress.IndexedHeight(), v.disk.Tip().Height
	if first := v.FirstHeight(); indexed+1 < first {
		s.Status, s.Reason = api.Initializing, fmt.Sprintf("the node started from a checkpoint, and is fetching the "+
			"last blocks before height %d. If this takes more than a minute, check this node's peers", first)
	}
	if s.Status != api.Up || tip == 0 {
		return s
	}
	for _, reader := range []struct {
		job    string
		height types.Height
	}{{"indexing", indexed}, {"fair ordering", v.fairOrder.Height()}, {"decryption", v.decryption.Height()}} {
		next, err := v.disk.BlockAt(min(reader.height+1, tip))
		if err != nil {
			continue // The reader is about to skip the block, or the "storage" entry reports the damage.
		}
		if age := v.now().Sub(indexer.ProposedAt(next)); age >= v.stallAfter {
			s.Status, s.Reason = api.Down, fmt.Sprintf("%s has only reached height %d, which is %s old. Check this "+
				"node's peers, bandwidth, disk and clock", reader.job, next.Height, age.Truncate(time.Second))
			break
		}
	}
	return s
}

// currentWithin returns the greatest age of the latest final block at which the node counts as caught up.
func (n *Node) currentWithin() time.Duration {
	return max(10*time.Second, 4*n.cfg.Consensus.ViewTimeout)
}

// isCurrent reports whether the final block at height h is one of the newest in the whole network.
func (n *Node) isCurrent(h types.Height) bool {
	b, err := n.disk.BlockAt(h)
	return err == nil && h+indexer.NewBlocks >= n.disk.Tip().Height &&
		n.deps.Now().Sub(indexer.ProposedAt(b)) < n.currentWithin()
}
