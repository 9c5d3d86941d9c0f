package epochs

import (
	"sync"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/types"
)

// maxCachedKeys is the capacity of a KeyCache, which is enough for two full committees.
const maxCachedKeys = 2 * types.MaxOperators

// KeyCache caches validated BLS public keys. Validation costs one pairing per key, most operators keep their key across
// epochs, and any API client can make the node load old stake tables.
type KeyCache struct {
	mu    sync.Mutex // Guards known.
	known map[types.Hash]*bls.PublicKey
}

// NewKeyCache returns an empty cache.
func NewKeyCache() *KeyCache { return &KeyCache{known: map[types.Hash]*bls.PublicKey{}} }

// parse is a cached version of bls.ParsePublicKey.
func (k *KeyCache) parse(g1 [64]byte, g2 [128]byte) (*bls.PublicKey, error) {
	name := types.Keccak(g1[:], g2[:])
	k.mu.Lock()
	key := k.known[name]
	k.mu.Unlock()
	if key != nil {
		return key, nil
	}
	key, err := bls.ParsePublicKey(g1, g2)
	if err != nil {
		return nil, err
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	if len(k.known) >= maxCachedKeys {
		clear(k.known)
	}
	k.known[name] = key
	return key, nil
}
