package availability

import (
	"container/list"
	"context"
	"fmt"
	"sync"

	"golang.org/x/time/rate"

	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
)

const (
	// concurrentReads is the number of reads that may fetch from peers or wait for the rate limit at once. It is half
	// of the API's capacity for large responses, so requests for deleted payloads cannot block those for new ones.
	concurrentReads = 8
	// readCacheBytes is the size of the cache of fetched payloads.
	readCacheBytes = 64 << 20
	// minReadCost is the least that a payload counts toward the rate limit, because each one costs an encoding.
	minReadCost = 16 << 10
)

// Reader returns the payloads of decided blocks on a node that keeps only its shares. It fetches a deleted payload from
// the relay, the DA committee or shares, and caches it in memory without storing it.
//
// Any API client can cause a read, so a Reader limits the number of concurrent fetches and the bytes per second. If
// reads follow each other along the chain, it fetches the next payloads in ranges. It is safe for concurrent use.
type Reader struct {
	layer   *Layer
	why     purpose
	blockAt func(types.Height) *types.Block
	slots   chan struct{}
	limiter *rate.Limiter
	// smallSlots replaces slots for small blobs. It is nil in a Reader of blocks.
	smallSlots chan struct{}

	mu      sync.Mutex // guards the fields below
	cache   map[key]*list.Element
	order   list.List // of cachedData, least recently used first
	size    int
	heights []types.Height // of the last reads from peers, newest last
	window  uint64         // the most bytes that one read may fetch ahead
	fetched uint64
}

// NewReader returns a Reader that fetches at most bytesPerSecond on average. The function blockAt returns a decided
// block, or nil if there is none at that height or its payload is past the retention period.
func NewReader(l *Layer, bytesPerSecond int, blockAt func(types.Height) *types.Block) *Reader {
	return &Reader{layer: l, why: readOnly, blockAt: blockAt, slots: make(chan struct{}, concurrentReads),
		limiter: rate.NewLimiter(rate.Limit(bytesPerSecond), int(l.cfg.MaxPayload)+minReadCost),
		cache:   map[key]*list.Element{}, window: maxReadAhead}
}

// Read returns the payload of a decided block. The error wraps ErrUnavailable if peers do not provide it, or if a limit
// is reached. The caller can then retry later.
func (r *Reader) Read(ctx context.Context, b *types.Block) (*Data, error) {
	if b.Header.PayloadSize == 0 {
		return r.layer.Retrieve(ctx, b)
	}
	if d := r.cached(keyOf(b)); d != nil {
		return d, nil
	}
	if d, err := r.layer.stored(keyOf(b)); err != nil || d != nil {
		return d, err
	}
	slots, err := r.takeSlot(ctx, b)
	if err != nil {
		return nil, err
	}
	defer func() { <-slots }()
	if err := r.limiter.WaitN(ctx, readCost(b)); err != nil {
		return nil, fmt.Errorf("%w: this node has reached its limit for fetching old payloads from its peers",
			ErrUnavailable)
	}
	var ahead sync.WaitGroup
	defer ahead.Wait()
	ranges, size := r.planReadAhead(b)
	ahead.Go(func() { r.readAhead(ctx, ranges, size) })
	d, err := r.layer.retrieveFor(ctx, b, r.why)
	if err == nil {
		r.add(keyOf(b), d)
	}
	return d, err
}

// takeSlot takes a slot for fetching a payload, and returns the channel that holds it. Only a small blob waits for one.
func (r *Reader) takeSlot(ctx context.Context, b *types.Block) (chan struct{}, error) {
	if r.smallSlots != nil && b.Header.PayloadSize <= smallBlobBytes {
		select {
		case r.smallSlots <- struct{}{}:
			return r.smallSlots, nil
		case <-ctx.Done():
			return nil, fmt.Errorf("%w: this node is busy fetching other small blobs", ErrUnavailable)
		}
	}
	select {
	case r.slots <- struct{}{}:
		return r.slots, nil
	default:
		return nil, fmt.Errorf("%w: this node is already fetching %d old payloads from its peers", ErrUnavailable,
			concurrentReads)
	}
}

// Fetched returns the number of payload bytes that were fetched from peers.
func (r *Reader) Fetched() uint64 {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.fetched
}

func readCost(b *types.Block) int {
	return max(int(min(b.Header.PayloadSize, savoiardi.MaxPayload)), minReadCost)
}

func (r *Reader) cached(k key) *Data {
	r.mu.Lock()
	defer r.mu.Unlock()
	entry := r.cache[k]
	if entry == nil {
		return nil
	}
	r.order.MoveToBack(entry)
	c, _ := entry.Value.(cachedData)
	return c.data
}

// add caches a fetched payload, and evicts the least recently used ones.
func (r *Reader) add(k key, d *Data) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.cache[k] != nil {
		return
	}
	r.cache[k] = r.order.PushBack(cachedData{k, d})
	r.size, r.fetched = r.size+memoryOf(d), r.fetched+uint64(len(d.Payload))
	for r.size > readCacheBytes {
		oldest, _ := r.order.Remove(r.order.Front()).(cachedData)
		delete(r.cache, oldest.key)
		r.size -= memoryOf(oldest.data)
	}
}

// memoryOf returns the approximate size of a payload in the cache.
func memoryOf(d *Data) int {
	const overhead = 256
	return overhead + cap(d.Payload) + cap(d.proof) + len(d.Roots)*len(types.Hash{}) + len(d.Namespaces)*rowBytes
}
