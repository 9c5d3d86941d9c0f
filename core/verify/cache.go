package verify

import (
	"sync"

	"github.com/espresso-avs/espresso/core/types"
)

// cacheSize is the number of entries in each of the cache's two generations, about 100 KiB in total.
const cacheSize = 1024

// cache remembers valid certificates. The key is the hash of all of a certificate's bytes, including signers and
// signature, so a hit cannot accept anything that the pairing would reject. When the newer generation is full, the
// older one is evicted.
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
	if _, ok := c.recent[id]; ok {
		return true
	}
	if _, ok := c.older[id]; !ok {
		return false
	}
	c.insert(id)
	return true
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
	if len(c.recent) >= c.capacity {
		c.older, c.recent = c.recent, make(map[types.Hash]struct{}, c.capacity)
	}
	c.recent[id] = struct{}{}
}
