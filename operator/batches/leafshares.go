package batches

import (
	"math"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/mempool/batch"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// This file fits blocks and batches to the hubs' uploads of shares. In a mesh, a block of references needs no upload. A
// hub must send its leaves their shares within the view, and those grow with the leaves' stake.

// pendingBlocks is the number of full blocks that pending batches may fill. A batch stays pending until its block is
// final, so fewer would leave blocks partly empty.
const pendingBlocks = 3

// largestLeafStake returns the largest fraction of the stake that the leaves of one hub have.
func largestLeafStake(table *committee.Committee) float64 {
	var largest types.Weight
	for _, hub := range table.Hubs().All() {
		var stake types.Weight
		for _, leaf := range table.Hubs().Leaves(hub) {
			stake += table.Member(leaf).Weight
		}
		largest = max(largest, stake)
	}
	return float64(largest) / float64(table.Total())
}

// blockBytes returns the size of a payload whose shares every hub can upload in time. The committee may be nil.
func (ex *Exchange) blockBytes(com verify.Committee) int {
	hubs, ok := com.(*hubCommittee)
	if !ok || ex.cfg.Peers == nil {
		return math.MaxInt / pendingBlocks
	}
	return ex.budget(com).BlockBytes(hubs.leafStake)
}

// proposalLimit lowers the size limit of a payload to blockBytes, but not below the size of any pending transaction.
func (ex *Exchange) proposalLimit(limit int) int {
	term, _ := ex.current()
	com, _ := ex.cfg.Committees.Committee(term)
	size := ex.blockBytes(com)
	if size >= limit {
		return limit
	}
	ex.mu.Lock()
	defer ex.mu.Unlock()
	for _, digest := range ex.pool.Digests() {
		if b, cert := ex.pool.Get(digest); cert != nil && b.Size() > size {
			for _, tx := range b.Transactions() {
				size = max(size, tx.Size())
			}
		}
	}
	return min(size, limit)
}

// spaceInBlocks returns how much free data an author may add to the pending batches. That is its part of the next
// blocks, or the space that the other authors leave in them. An author's batches are ordered in sequence, so more would
// only delay its reserved data.
func (ex *Exchange) spaceInBlocks(com verify.Committee, author batch.Author) int {
	space := pendingBlocks * ex.blockBytes(com)
	ex.mu.Lock()
	own := space/com.N() - ex.pool.Backlog(author)
	ex.mu.Unlock()
	if own >= ex.cfg.Bytes {
		return own
	}
	return max(own, space-ex.Bytes())
}
