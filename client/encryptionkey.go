package client

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/coin"
	"github.com/espresso-avs/espresso/core/encrypted"
	"github.com/espresso-avs/espresso/core/types"
)

// ErrNoEncryptionKey means that an epoch provably has no key for encrypted transactions. That is the case in epochs 0
// and 1, and if the operators did not finish generating the key during the previous epoch.
var ErrNoEncryptionKey = errors.New("the epoch has no encryption key")

// firstKeyEpoch is the first epoch that can have an encryption key.
const firstKeyEpoch = 2

// maxCachedKeys is the number of epochs whose encryption keys a Verifier remembers.
const maxCachedKeys = 256

// encryptionKeys caches verified encryption keys. A nil entry means that the epoch has none.
type encryptionKeys struct {
	mu      sync.Mutex // guards byEpoch
	byEpoch map[types.Epoch]*encrypted.PublicKey
}

func (k *encryptionKeys) get(e types.Epoch) (*encrypted.PublicKey, bool) {
	k.mu.Lock()
	defer k.mu.Unlock()
	key, known := k.byEpoch[e]
	return key, known
}

func (k *encryptionKeys) put(e types.Epoch, key *encrypted.PublicKey) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.byEpoch == nil || len(k.byEpoch) >= maxCachedKeys {
		k.byEpoch = map[types.Epoch]*encrypted.PublicKey{}
	}
	k.byEpoch[e] = key
}

// EncryptionKey returns the public key for transactions that are ordered in epoch e. It verifies that a final block of
// the previous epoch commits to the key. The verifier caches the result.
//
// The error wraps ErrNoEncryptionKey only if all headers of the previous epoch prove that there is no key. A node
// therefore cannot make a reader drop a ciphertext by withholding the key. After any other error, try again.
func (c *Client) EncryptionKey(ctx context.Context, v *Verifier, e types.Epoch) (*encrypted.PublicKey, error) {
	return c.encryptionKey(ctx, v, e, c.tryNodes)
}

// encryptionKey implements EncryptionKey. try selects the nodes.
func (c *Client) encryptionKey(ctx context.Context, v *Verifier, e types.Epoch,
	try func(context.Context, nodeRequest) error) (*encrypted.PublicKey, error) {
	if e < firstKeyEpoch {
		return nil, fmt.Errorf("%w: this is epoch %d, and the first key is for epoch %d", ErrNoEncryptionKey, e,
			firstKeyEpoch)
	}
	key, known := v.encryptionKeys.get(e)
	if !known {
		err := try(ctx, func(ctx context.Context, base nodeURL) (err error) {
			key, err = fetchEncryptionKey(ctx, source{c, base}, v, e)
			return err
		})
		if err != nil {
			return nil, fmt.Errorf("fetch the encryption key of epoch %d: %w", e, err)
		}
		v.encryptionKeys.put(e, key)
	}
	if key == nil {
		return nil, fmt.Errorf("%w: the operators did not generate the key of epoch %d in time", ErrNoEncryptionKey, e)
	}
	out := *key
	return &out, nil
}

// fetchEncryptionKey returns the verified key of epoch e, or nil if there provably is none.
func fetchEncryptionKey(ctx context.Context, from source, v *Verifier, e types.Epoch) (*encrypted.PublicKey, error) {
	var dealing schema.Dealing
	if err := from.get(ctx, &dealing, "/v0/node/dealing/%d", e); lacksRoute(err) {
		return nil, fmt.Errorf("the node's release does not support encrypted transactions: %w", err)
	} else if err != nil {
		return nil, err
	}
	if len(dealing.Bytes) == 0 {
		return nil, proveNoDealing(ctx, from, v, e)
	}
	block, err := finalBlock(ctx, from, v, types.Height(dealing.Height))
	if err != nil {
		return nil, err
	}
	if block.Slot.Epoch != e-1 {
		return nil, unproven("%s: the dealing is from a block of epoch %d, want epoch %d", from.base, block.Slot.Epoch,
			e-1)
	}
	point, err := coin.PublicOf(block.Header.CoinSeed, dealing.Bytes)
	if err != nil {
		return nil, unproven("%s: %w", from.base, err)
	}
	return &encrypted.PublicKey{Epoch: e, Point: point}, nil
}

// proveNoDealing verifies that no block of the previous epoch commits to a dealing for epoch e. It follows the parent
// hashes back from that epoch's last block.
func proveNoDealing(ctx context.Context, from source, v *Verifier, e types.Epoch) error {
	if v.chain == nil {
		return fmt.Errorf("%w: proving that an epoch has no key requires the genesis table or a checkpoint", ErrTable)
	}
	first, last := v.chain.params.First(e-1), v.chain.params.Last(e-1)
	top, err := finalBlock(ctx, from, v, last)
	if err != nil {
		return err
	}
	var limits schema.Limits
	if err := from.get(ctx, &limits, "/v0/availability/limits"); err != nil {
		return err
	}
	for want, until := top.Hash(), last+1; until > first; {
		count := min(types.Height(max(limits.Headers, 1)), until-first)
		var headers []schema.Header
		if err := from.get(ctx, &headers, "/v0/availability/header/%d/%d", until-count, until); err != nil {
			return err
		}
		if uint64(len(headers)) != uint64(count) {
			return unproven("%s: got %d headers, want %d", from.base, len(headers), count)
		}
		for i := len(headers) - 1; i >= 0; i-- {
			block := headers[i].Words()
			if block.Hash() != want {
				return unproven("%s: the header at height %d is not in the chain", from.base, until-1)
			}
			if !block.Header.CoinSeed.IsZero() {
				return unproven("%s: the node withheld the dealing of height %d", from.base, block.Height)
			}
			want, until = block.Parent, until-1
		}
	}
	return nil
}

// finalBlock fetches the block at height h, and verifies that it is final.
func finalBlock(ctx context.Context, from source, v *Verifier, h types.Height) (*types.Words, error) {
	block, err := provenBlock(ctx, from, v, fmt.Sprint(uint64(h)))
	if err == nil && block.Height != h {
		return nil, unproven("%s: got a proof for height %d, want %d", from.base, block.Height, h)
	}
	return block, err
}

// provenBlock fetches and verifies the finality proof for a height or for "latest".
func provenBlock(ctx context.Context, from source, v *Verifier, which string) (*types.Words, error) {
	var proof schema.Finality
	if err := from.get(ctx, &proof, "/v0/checkpoint/%s", which); err != nil {
		return nil, err
	}
	if err := v.fetchTables(ctx, from.nodes, from.base, &proof); err != nil {
		return nil, err
	}
	return v.Finality(&proof)
}
