package epochs

// KeyCache caches the stake tables that were decoded last, with their validated BLS keys. Any API client can make the
// node load old stake tables.
type KeyCache struct{ tables tableCache }

// NewKeyCache returns an empty cache.
func NewKeyCache() *KeyCache { return &KeyCache{} }
