package consensus

import (
	"slices"
	"sync"

	"github.com/espresso-avs/espresso/core/mempool/batch"
	"github.com/espresso-avs/espresso/core/types"
)

// These constants limit the proposals whose payload shares are buffered. The state machine requests a share as soon as
// it has handled the proposal, or never. In a fallback era, the proposals of all lanes can be waiting for it, and each
// evicted share would have to be downloaded again.
const (
	minReceivedShares = 16 // This many are buffered regardless of their size.
	maxReceivedShares = 512
	maxReceivedBytes  = 16 << 20
)

// receivedShare is the data that came with a proposal. It is this node's share of the erasure-coded payload, the whole
// payload, or references to the transaction batches that make up the payload.
type receivedShare struct {
	share []byte
	whole bool
	refs  []batch.Ref
}

// receivedShares buffers the payload data of the most recent proposals. A peer that sends many proposals only displaces
// its own.
type receivedShares struct {
	mu     sync.Mutex      // Guards recent.
	recent []bufferedShare // Oldest first.
}

type bufferedShare struct {
	from  types.Address
	block types.Hash
	size  int // In bytes.
	receivedShare
}

func newReceivedShares() *receivedShares { return &receivedShares{} }

func (r *receivedShares) put(from types.Address, block types.Hash, one receivedShare) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if slices.ContainsFunc(r.recent, func(s bufferedShare) bool { return s.from == from && s.block == block }) {
		return
	}
	size := cap(one.share)
	for _, ref := range one.refs {
		size += len(ref.Digest) + len(ref.Skip)
	}
	for r.recent = append(r.recent, bufferedShare{from, block, size, one}); r.isOverfull(); {
		r.recent = dropFromLargest(r.recent, func(s bufferedShare) types.Address { return s.from })
	}
}

func (r *receivedShares) isOverfull() bool {
	size := 0
	for i := range r.recent {
		size += r.recent[i].size
	}
	return len(r.recent) > maxReceivedShares || len(r.recent) > minReceivedShares && size > maxReceivedBytes
}

// take removes all copies of the share for a block, and returns the first. It returns the zero value if there is none.
func (r *receivedShares) take(block types.Hash) (first receivedShare) {
	r.mu.Lock()
	defer r.mu.Unlock()
	matches := func(s bufferedShare) bool { return s.block == block }
	if i := slices.IndexFunc(r.recent, matches); i >= 0 {
		first = r.recent[i].receivedShare
	}
	r.recent = slices.DeleteFunc(r.recent, matches)
	return first
}

// dropFromLargest removes the first entry of the peer that has the most entries. The list must not be empty.
func dropFromLargest[T any](list []T, peer func(T) types.Address) []T {
	counts, most := map[types.Address]int{}, 0
	for _, entry := range list {
		counts[peer(entry)]++
		most = max(most, counts[peer(entry)])
	}
	i := slices.IndexFunc(list, func(entry T) bool { return counts[peer(entry)] == most })
	return slices.Delete(list, i, i+1)
}
