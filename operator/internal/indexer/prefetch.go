package indexer

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/availability"
)

const (
	// prefetchBytes limits the memory for payloads that are being retrieved or wait to be indexed. Each payload counts
	// payloadOverhead more than its size, for its block and its shard roots.
	prefetchBytes   = 64 << 20
	payloadOverhead = 32 << 10
	// prefetchHeights limits how far the indexer looks ahead.
	prefetchHeights = 4096
	// NewBlocks is the number of the newest decided blocks whose payloads are requested one by one, because the DA
	// committee may not have them yet. Older ones are requested in ranges.
	NewBlocks = 8
	// newBlockAge is the age at which a block is no longer new, even if this node has not verified any later ones.
	newBlockAge = 5 * time.Second

	// The number of concurrent retrievals grows by one, up to maxWindow, after a retrieval that took less than
	// fastRetrieval, and is halved after one that took more than slowRetrieval. It is at least minWindow, because a
	// node can only catch up with a busy chain if it uses the uplinks of several peers.
	minWindow     = 4
	maxWindow     = 16
	fastRetrieval = 2 * time.Second
	slowRetrieval = 4 * time.Second
)

// prefetchQueue holds the retrievals that the indexer has started for blocks that it has not indexed yet. Only the
// indexer's goroutine uses it.
type prefetchQueue struct {
	jobs     []*prefetch // in order of height
	next     types.Height
	bytes    uint64
	running  int
	window   int
	finished chan *prefetch // has capacity for all running retrievals
	workers  sync.WaitGroup
}

// prefetch is the retrieval of one range of payloads. Its worker sets data and took before it reports it as finished.
type prefetch struct {
	blocks []*types.Block
	data   []*availability.Data // nil for a payload that could not be retrieved
	took   time.Duration
	done   bool
	cancel context.CancelFunc
}

func newPrefetchQueue() prefetchQueue {
	return prefetchQueue{window: minWindow, finished: make(chan *prefetch, maxWindow)}
}

// reset cancels all retrievals, and waits until they have ended.
func (q *prefetchQueue) reset() {
	for _, job := range q.jobs {
		job.cancel()
	}
	q.workers.Wait()
	q.jobs, q.next, q.bytes, q.running, q.finished = nil, 0, 0, 0, make(chan *prefetch, maxWindow)
}

func (q *prefetchQueue) finish(job *prefetch) {
	job.done = true
	q.running--
	if job.took < fastRetrieval {
		q.window = min(q.window+1, maxWindow)
	} else if job.took > slowRetrieval {
		q.window = max(q.window/2, minWindow)
	}
}

// pop removes the first block of the first retrieval, which must be done, and returns its payload.
func (q *prefetchQueue) pop() *availability.Data {
	job := q.jobs[0]
	data := job.data[0]
	q.bytes -= job.blocks[0].Header.PayloadSize + payloadOverhead
	job.data[0] = nil
	if job.blocks, job.data = job.blocks[1:], job.data[1:]; len(job.blocks) == 0 {
		q.jobs = q.jobs[1:]
	}
	return data
}

// prefetched returns the payload of b, the next block to index, and meanwhile starts retrieving those of later blocks.
// It returns nil if the retrieval failed or was not started, as for the newest block.
func (i *Indexer) prefetched(ctx context.Context, b *types.Block) (*availability.Data, error) {
	for q := &i.ahead; ; {
		for len(q.finished) > 0 {
			q.finish(<-q.finished)
		}
		if err := i.startPrefetches(ctx, b); err != nil {
			return nil, err
		}
		if len(q.jobs) == 0 || q.jobs[0].blocks[0].Height != b.Height {
			return nil, nil
		}
		if q.jobs[0].done {
			return q.pop(), nil
		}
		select {
		case <-ctx.Done():
			return nil, ctx.Err()
		case job := <-q.finished:
			q.finish(job)
		}
	}
}

// startPrefetches starts as many retrievals as the limits allow, for the blocks starting with first.
func (i *Indexer) startPrefetches(ctx context.Context, first *types.Block) error {
	q, tip := &i.ahead, i.disk.Tip().Height
	if q.next = max(q.next, first.Height); first.Height == tip {
		return nil
	}
	for q.running < q.window && q.bytes < prefetchBytes && q.next < first.Height+prefetchHeights {
		blocks, err := i.nextRange(first, tip)
		if err != nil || len(blocks) == 0 {
			return err
		}
		ctx, cancel := context.WithCancel(ctx)
		job := &prefetch{blocks: blocks, cancel: cancel}
		for _, b := range blocks {
			q.bytes += b.Header.PayloadSize + payloadOverhead
		}
		q.jobs, q.running = append(q.jobs, job), q.running+1
		q.workers.Go(func() {
			defer cancel()
			began := time.Now()
			job.data = i.retrieveRange(ctx, blocks, tip)
			job.took = time.Since(began)
			q.finished <- job
		})
	}
	return nil
}

// nextRange returns the next blocks whose payloads can be requested together. It stays within one epoch of the block
// first, because only a few past epochs can be open at once.
func (i *Indexer) nextRange(first *types.Block, tip types.Height) (blocks []*types.Block, err error) {
	for q := &i.ahead; q.next <= min(tip, first.Height+2*prefetchHeights); q.next++ {
		b, err := i.disk.BlockAt(q.next)
		if err != nil {
			return nil, fmt.Errorf("index height %d: %w", q.next, err)
		}
		if b.Slot.Epoch > first.Slot.Epoch+1 {
			break
		}
		if b.Header.PayloadSize == 0 || i.omits(b) {
			continue
		}
		if len(blocks) > 0 && isNew(b, tip) || !availability.FitsRange(blocks, b) {
			break
		}
		expired, err := i.disk.Expired(b, i.retain)
		if err != nil {
			return nil, err
		}
		if !expired {
			blocks = append(blocks, b)
		}
	}
	return blocks, nil
}

// isNew reports whether a block is one of the newest in the whole network.
func isNew(b *types.Block, tip types.Height) bool {
	return b.Height+NewBlocks > tip && time.Since(ProposedAt(b)) < newBlockAge
}

// retrieveRange makes one attempt to retrieve the payloads of blocks. The indexer retries a payload that is missing in
// the result, and reports the cause.
func (i *Indexer) retrieveRange(ctx context.Context, blocks []*types.Block, tip types.Height) []*availability.Data {
	last := blocks[len(blocks)-1]
	i.tables.TableOrStored(last.Slot.Epoch) // Reload the stake table if indexing is far behind.
	if !isNew(last, tip) {
		return i.data.RetrieveRange(ctx, blocks, i.IsPastRecent(last))
	}
	data, err := i.data.Retrieve(ctx, last)
	if err != nil {
		data = nil
	}
	return []*availability.Data{data}
}
