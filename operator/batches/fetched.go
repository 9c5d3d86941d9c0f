package batches

import (
	"sync"

	"github.com/espresso-avs/espresso/core/mempool/batch"
	"github.com/espresso-avs/espresso/core/types"
)

// maxFetchedBytes and maxFetched limit the batches that are cached after they were fetched for a proposal.
const (
	maxFetchedBytes = 16 << 20
	maxFetched      = 1024
)

// fetchedBatches caches the batches that were fetched for proposals. If a download takes longer than a view, the next
// leader proposes the same batch. These batches may have no certificate, so they do not enter the pool. It also holds
// the batches that this node has proposed without a certificate.
type fetchedBatches struct {
	mu    sync.Mutex     // guards the fields below
	list  []fetchedBatch // oldest first
	bytes int
}

type fetchedBatch struct {
	epoch  types.Epoch // the epoch for which the batch was checked
	digest types.Hash
	batch  *batch.Batch
	size   int
}

func (f *fetchedBatches) get(e types.Epoch, digest types.Hash) *batch.Batch {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, entry := range f.list {
		if entry.epoch == e && entry.digest == digest {
			return entry.batch
		}
	}
	return nil
}

func (f *fetchedBatches) add(entry fetchedBatch) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.list, f.bytes = append(f.list, entry), f.bytes+entry.size
	for f.bytes > maxFetchedBytes || len(f.list) > maxFetched {
		f.bytes -= f.list[0].size
		f.list[0] = fetchedBatch{}
		f.list = f.list[1:]
	}
}
