package batches

import (
	"math"
	"slices"

	"github.com/espresso-avs/espresso/core/mempool/batch"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// This file fits blocks and batches to the hubs' uploads of shares. In a mesh, a block of references needs no upload. A
// hub must send its leaves their shares within the view, and those grow with the leaves' stake.

// pendingBlocks is the number of full blocks that pending batches may fill. A batch stays pending until its block is
// final, so fewer would leave blocks partly empty.
const pendingBlocks = 3

// blockBytes returns the size of a payload whose shares every hub can upload in time. The committee may be nil.
func (ex *Exchange) blockBytes(com verify.Committee) int {
	hubs, ok := com.(*hubCommittee)
	if !ok || ex.cfg.Peers == nil {
		return math.MaxInt / pendingBlocks
	}
	return ex.budget(com).BlockBytes(hubs.leafStake)
}

// spaceInBlocks returns how much free data this node may add to its pending batches, which can be negative. An author's
// batches are ordered in sequence, so more than its part of the next blocks would only delay its reserved data.
// Reserved data alone does not use up that part, because it could then keep free data out forever.
func (ex *Exchange) spaceInBlocks(com verify.Committee, author batch.Author) int {
	space := pendingBlocks * ex.blockBytes(com)
	ex.mu.Lock()
	defer ex.mu.Unlock()
	own := ex.pool.Backlog(author)
	if b, _ := ex.pool.Get(ex.lastMixedDigest); b == nil && ex.lastMixed.Load() == nil {
		own = 0
	}
	if space/com.N()-own >= ex.cfg.Bytes {
		return ex.cfg.Bytes
	}
	others := make([]int, 0, com.N())
	for i := range types.OperatorIndex(com.N()) {
		if i != author.Operator {
			others = append(others, ex.pool.Backlog(batch.Author{Epoch: author.Epoch, Operator: i}))
		}
	}
	return equalPart(space, others) - own
}

// equalPart returns what one more author gets if the space is divided equally, as leaders do, and the others take no
// more than their backlogs. A faulty author's backlog therefore counts as at most one part.
func equalPart(space int, backlogs []int) int {
	slices.Sort(backlogs)
	for len(backlogs) > 0 && backlogs[0] < space/(len(backlogs)+1) {
		space, backlogs = space-backlogs[0], backlogs[1:]
	}
	return space / (len(backlogs) + 1)
}
