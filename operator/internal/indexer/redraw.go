package indexer

import (
	"github.com/espresso-avs/espresso/core/mempool/batch"
	"github.com/espresso-avs/espresso/core/types"
)

// This file has the window of the hubs that are drawn within an epoch (docs/internals/hubs.md#a-new-draw).

// RedrawBlocks is the number of blocks before such a draw that its hubs index. It is much less than WindowBlocks,
// because they cannot prepare, and order nothing until they have recovered those payloads from shares.
const RedrawBlocks = 16

// isRedrawn reports whether the hubs of epoch e are the current ones, and are not its first ones.
func (i *Indexer) isRedrawn(e types.Epoch) bool {
	now, draw := batch.SplitTerm(i.Term())
	return now == e && draw > 0
}

// isNewHub reports whether the node is one of the current hubs, and those were drawn within their epoch.
func (i *Indexer) isNewHub() bool {
	e, draw := batch.SplitTerm(i.Term())
	return draw > 0 && !i.IsLeaf(e, types.Era(2*draw))
}

// precedesRedrawWindow reports whether height h is more than RedrawBlocks before the first block of the current term.
// Until that block is decided, the window is the end of the chain.
func (i *Indexer) precedesRedrawWindow(h types.Height) bool {
	return h+RedrawBlocks <= i.disk.Tip().Height && batch.Precedes(i.termAt(h+RedrawBlocks, 0), i.Term())
}

// termAt returns the term of the block at height h, or the given one if that block is not stored.
func (i *Indexer) termAt(h types.Height, otherwise types.Epoch) types.Epoch {
	if b, err := i.disk.BlockAt(h); err == nil {
		return batch.TermOf(&b.Words)
	}
	return otherwise
}
