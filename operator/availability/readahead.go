package availability

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/espresso-avs/espresso/core/types"
)

const (
	// A read continues an earlier one if their heights differ by at most nearHeights. The heights of the last
	// trackedReads reads from peers are remembered for that.
	nearHeights  = 2 * readAheadBlocks
	trackedReads = 4 * concurrentReads
	// Such a read also fetches the payloads of the next readAheadBlocks blocks, in at most readAheadRanges ranges, and
	// waits for them for at most readAheadTimeout.
	readAheadBlocks  = 128
	readAheadRanges  = 4
	readAheadTimeout = 2 * time.Second
	maxReadAhead     = readAheadRanges * RangeBytes
)

// direction records a read at height h. It returns 1 or -1 if the read continues a recent one upward or downward along
// the chain, and 0 otherwise.
func (r *Reader) direction(h types.Height) (step int64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, earlier := range r.heights {
		if earlier < h && h-earlier <= nearHeights {
			step = 1
		} else if earlier > h && earlier-h <= nearHeights {
			step = -1
		}
	}
	r.heights = append(r.heights[max(0, len(r.heights)-trackedReads+1):], h)
	return step
}

// planReadAhead returns the ranges to fetch together with b, and their size. It stops at the end of the epoch or of the
// window, at the first payload that is in memory or on disk, and when the rate limit would make it wait.
func (r *Reader) planReadAhead(b *types.Block) (ranges [][]*types.Block, size uint64) {
	r.mu.Lock()
	window := r.window
	r.mu.Unlock()
	step := r.direction(b.Height)
	for k := int64(1); step != 0 && k <= readAheadBlocks && int64(b.Height)+k*step > 0; k++ {
		next := r.blockAt(types.Height(int64(b.Height) + k*step))
		if next == nil || next.Slot.Epoch != b.Slot.Epoch {
			break
		}
		if next.Header.PayloadSize == 0 {
			continue
		}
		extends := len(ranges) > 0 && FitsRange(ranges[len(ranges)-1], next)
		if !extends && len(ranges) == readAheadRanges || next.Header.PayloadSize > min(RangeBytes, window-size) ||
			r.has(keyOf(next)) || !r.limiter.AllowN(time.Now(), readCost(next)) {
			break
		}
		if !extends {
			ranges = append(ranges, nil)
		}
		ranges[len(ranges)-1] = append(ranges[len(ranges)-1], next)
		size += next.Header.PayloadSize
	}
	return ranges, size
}

func (r *Reader) has(k key) bool {
	if r.cached(k) != nil {
		return true
	}
	d, _ := r.layer.peek(k) // an error of the store is reported when the payload itself is read
	return d != nil
}

// readAhead fetches ranges with the given total size into the cache. It leaves half of the caller's time for the rest
// of the request.
//
// A range that times out is lost, and the next read would request almost the same one. The window therefore shrinks
// after a timeout, and grows after a fast download. A shorter timeout shrinks it less. Reads without ranges let it
// grow slowly, because it may be too small for any payload.
func (r *Reader) readAhead(ctx context.Context, ranges [][]*types.Block, size uint64) {
	began, timeout := time.Now(), readAheadTimeout
	if deadline, ok := ctx.Deadline(); ok {
		timeout = min(timeout, time.Until(deadline)/2)
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	var all sync.WaitGroup
	var received atomic.Uint64
	for _, blocks := range ranges {
		all.Go(func() { received.Add(r.cacheRange(ctx, blocks)) })
	}
	all.Wait()
	r.mu.Lock()
	defer r.mu.Unlock()
	switch {
	case size == 0:
		r.window = max(r.window, min(r.window+minReadCost, RangeBytes))
	case errors.Is(ctx.Err(), context.DeadlineExceeded):
		r.window = min(r.window, size/4*uint64(readAheadTimeout/max(timeout, time.Millisecond)))
	case ctx.Err() == nil && time.Since(began) < timeout/2:
		r.window = max(r.window, min(2*received.Load(), maxReadAhead))
	}
}

func (r *Reader) cacheRange(ctx context.Context, blocks []*types.Block) (received uint64) {
	out := make([]*Data, len(blocks))
	r.layer.fetchRange(ctx, blocks, out, readOnly)
	for i, d := range out {
		if d != nil {
			r.add(keyOf(blocks[i]), d)
			received += uint64(len(d.Payload))
		}
	}
	return received
}
