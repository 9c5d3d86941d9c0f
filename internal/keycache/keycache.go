// Package keycache caches validated BLS public keys. Validation costs one pairing per key, and most operators keep
// their key across epochs.
package keycache

import (
	"runtime"
	"slices"
	"sync"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/types"
)

// capacity is enough for two full committees.
const capacity = 2 * types.MaxOperators

// keysPerWorker is the smallest number of keys for which Prepare starts a goroutine.
const keysPerWorker = 128

// shared is the cache of the whole process. A key's validity only depends on its bytes, so all callers can share it.
var shared Cache

// Parse is a version of bls.ParsePublicKey that validates each key once per process.
func Parse(g1 [64]byte, g2 [128]byte) (*bls.PublicKey, error) { return shared.Parse(g1, g2) }

// Points are the two points of a key that has not been validated.
type Points struct {
	G1 [64]byte
	G2 [128]byte
}

// Prepare validates many keys on all cores, so that Parse finds them in the cache. It leaves errors to Parse.
func Prepare(keys []Points) {
	perWorker := max(keysPerWorker, len(keys)/runtime.GOMAXPROCS(0)+1)
	if len(keys) <= perWorker || len(keys) > types.MaxOperators {
		return
	}
	var workers sync.WaitGroup
	for part := range slices.Chunk(keys, perWorker) {
		workers.Go(func() {
			for i := range part {
				if _, err := Parse(part[i].G1, part[i].G2); err != nil {
					return
				}
			}
		})
	}
	workers.Wait()
}

// Cache holds validated keys. The zero value is an empty cache. It is safe for concurrent use.
type Cache struct {
	mu    sync.Mutex // Guards known.
	known map[types.Hash]*bls.PublicKey
}

// Parse is a cached version of bls.ParsePublicKey.
func (c *Cache) Parse(g1 [64]byte, g2 [128]byte) (*bls.PublicKey, error) {
	name := types.Keccak(g1[:], g2[:])
	c.mu.Lock()
	key := c.known[name]
	c.mu.Unlock()
	if key != nil {
		return key, nil
	}
	key, err := bls.ParsePublicKey(g1, g2)
	if err != nil {
		return nil, err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.known == nil || len(c.known) >= capacity {
		c.known = map[types.Hash]*bls.PublicKey{}
	}
	c.known[name] = key
	return key, nil
}
