package committee

import (
	"fmt"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/types"
)

// The capacities of the caches of keys that are prepared for pairings, for each of a cache's two generations. Each key
// takes 17 KiB. Single keys have their own cache, because proposals and timeouts cycle through all operators and would
// evict the few signer sets that certificates use.
const (
	maxSets    = 64
	maxSingles = 256
)

// keyCache is a two-generation cache of recently used keys. A hit moves the key to the recent generation. When that
// generation is full, it replaces the older one.
type keyCache struct {
	recent, older map[string]*bls.PreparedKey
	capacity      int
}

func newKeyCache(capacity int) *keyCache {
	return &keyCache{recent: map[string]*bls.PreparedKey{}, capacity: capacity}
}

func (k *keyCache) get(signers types.Bitmap) *bls.PreparedKey {
	if key := k.recent[string(signers)]; key != nil {
		return key
	}
	key := k.older[string(signers)]
	if key != nil {
		k.put(signers, key)
	}
	return key
}

func (k *keyCache) put(signers types.Bitmap, key *bls.PreparedKey) {
	if len(k.recent) >= k.capacity {
		k.older, k.recent = k.recent, make(map[string]*bls.PreparedKey, k.capacity)
	}
	k.recent[string(signers)] = key
}

// TotalKey returns the sum of all keys.
func (c *Committee) TotalKey() bls.AggregateKey { return c.key }

// AggregateKey returns the sum of the signers' keys. If most operators signed, it subtracts the others from the total.
// It returns ErrSigners if a signer is not in the committee.
func (c *Committee) AggregateKey(signers types.Bitmap) (bls.AggregateKey, error) {
	if int(signers.Max()) > len(c.members) {
		return bls.AggregateKey{}, fmt.Errorf("%w: index %d of %d", ErrSigners, signers.Max()-1, len(c.members))
	}
	if 2*signers.Count() <= len(c.members) {
		sum := bls.AggregateKeys()
		for i := range signers.All() {
			sum.Add(c.members[i].Key)
		}
		return sum, nil
	}
	sum := c.key
	for i := range c.members {
		if !signers.Has(types.OperatorIndex(i)) {
			sum.Sub(c.members[i].Key)
		}
	}
	return sum, nil
}

// VerifyAggregate verifies an aggregate signature by exactly these signers, with one pairing check. Errors wrap
// ErrSigners, bls.ErrPoint or bls.ErrSignature.
func (c *Committee) VerifyAggregate(signers types.Bitmap, digest types.Hash, sig types.Signature) error {
	key, err := c.Prepared(signers)
	if err != nil {
		return err
	}
	return key.Verify(digest, sig)
}

// Verify verifies one operator's signature. Errors wrap ErrSigners, bls.ErrPoint or bls.ErrSignature.
func (c *Committee) Verify(i types.OperatorIndex, digest types.Hash, sig types.Signature) error {
	return c.VerifyAggregate(types.NewBitmap(i), digest, sig)
}

// Prepared returns the signers' aggregate key, prepared for verification. Recently used keys are cached. It returns
// ErrSigners if a signer is not in the committee.
func (c *Committee) Prepared(signers types.Bitmap) (*bls.PreparedKey, error) {
	known := c.sets
	if signers.Count() == 1 {
		known = c.singles
	}
	c.mu.Lock()
	key := known.get(signers)
	c.mu.Unlock()
	if key != nil {
		return key, nil
	}
	sum, err := c.AggregateKey(signers)
	if err != nil {
		return nil, err
	}
	key = sum.Prepare()
	c.mu.Lock()
	defer c.mu.Unlock()
	known.put(signers, key)
	return key, nil
}
