package consensus

import (
	"sync"

	"github.com/espresso-avs/espresso/core/mempool/batch"
	"github.com/espresso-avs/espresso/core/types"
)

// maxReceivedShares is the number of proposals whose payload shares are buffered. It can be small, because the state
// machine requests a share either immediately or never.
const maxReceivedShares = 16

// receivedShare is the data that came with a proposal. It is this node's share of the erasure-coded payload, the whole
// payload, or references to the transaction batches that make up the payload.
type receivedShare struct {
	share []byte
	whole bool
	refs  []batch.Ref
}

// receivedShares buffers the payload data of the most recent proposals by block hash. The mutex guards the other
// fields.
type receivedShares struct {
	mu      sync.Mutex
	byBlock map[types.Hash]receivedShare
	order   []types.Hash
}

func newReceivedShares() *receivedShares {
	return &receivedShares{byBlock: map[types.Hash]receivedShare{}}
}

func (r *receivedShares) put(block types.Hash, one receivedShare) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if _, twice := r.byBlock[block]; twice {
		return
	}
	r.byBlock[block] = one
	r.order = append(r.order, block)
	if len(r.order) > maxReceivedShares {
		delete(r.byBlock, r.order[0])
		r.order = append([]types.Hash(nil), r.order[1:]...)
	}
}

// take removes and returns the share for a block. It returns the zero value if there is none.
func (r *receivedShares) take(block types.Hash) receivedShare {
	r.mu.Lock()
	defer r.mu.Unlock()
	one := r.byBlock[block]
	delete(r.byBlock, block)
	for i, h := range r.order {
		if h == block {
			r.order = append(r.order[:i:i], r.order[i+1:]...)
			break
		}
	}
	return one
}
