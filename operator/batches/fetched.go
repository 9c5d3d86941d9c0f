package batches

import (
	"context"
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
// leader proposes the same batch. These batches may have no certificate, so they do not enter the pool.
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

// obtain returns a batch that a proposal refers to, and that is not pending on this node.
func (ex *Exchange) obtain(ctx context.Context, e types.Epoch, digest types.Hash,
	from []types.OperatorIndex) (*batch.Batch, error) {
	if b := ex.fetched.get(e, digest); b != nil {
		return b, nil
	}
	if b := ex.awaitAssembled(ctx, digest); b != nil {
		return b, nil
	}
	b, encoded, err := ex.fetch(ctx, e, digest, from)
	if err == nil {
		ex.fetched.add(fetchedBatch{e, digest, b, len(encoded)})
	}
	return b, err
}
