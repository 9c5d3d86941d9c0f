package verify

import (
	"sync"

	"github.com/espresso-avs/espresso/core/types"
)

// cacheSize is the number of entries in each of the cache's two generations, about 500 KiB in total. A fallback era
// repeats up to four signatures per operator, so those of a mesh of 1,000 fit into one generation.
const cacheSize = 4096

// cache remembers valid signatures. The key is the hash of the digest, the signature and the signers, so a hit cannot
// accept anything that the pairing would reject. When the newer generation is full, the older one is evicted.
type cache struct {
	mu       sync.Mutex // guards recent and older
	recent   map[types.Hash]struct{}
	older    map[types.Hash]struct{}
	capacity int
}

func newCache(capacity int) *cache {
	return &cache{recent: make(map[types.Hash]struct{}), capacity: capacity}
}

func (c *cache) has(id types.Hash) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	_, recent := c.recent[id]
	_, older := c.older[id]
	return recent || older
}

func (c *cache) add(ids ...types.Hash) {
	if len(ids) == 0 {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, id := range ids {
		c.insert(id)
	}
}

func (c *cache) insert(id types.Hash) {
	if _, known := c.recent[id]; !known && len(c.recent) >= c.capacity {
		c.older, c.recent = c.recent, make(map[types.Hash]struct{}, c.capacity)
	}
	c.recent[id] = struct{}{}
}
