package epochs

import "github.com/espresso-avs/espresso/internal/keycache"

// KeyCache caches validated BLS public keys. Validation costs one pairing per key, most operators keep their key across
// epochs, and any API client can make the node load old stake tables. It also caches the tables that were decoded last.
type KeyCache struct {
	cache  keycache.Cache
	tables tableCache
}

// NewKeyCache returns an empty cache.
func NewKeyCache() *KeyCache { return &KeyCache{} }
