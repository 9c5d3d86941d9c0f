package client

import (
	"context"
	"crypto/rand"
	"fmt"
	"time"

	"github.com/espresso-avs/espresso/core/encrypted"
	"github.com/espresso-avs/espresso/core/types"
)

// Encrypter encrypts transactions for one namespace, so that they are ordered before anyone can read them. This feature
// is experimental. Read docs/rollups/encryption.md for what it protects against. An Encrypter is safe for concurrent
// use.
type Encrypter struct {
	// MaxAge is the greatest accepted age of a node's latest block. It keeps a dishonest node from presenting a past
	// epoch as the current one, whose operators may no longer have any stake. The default is one hour, and zero turns
	// the check off. Set it before the first call of Encrypt.
	MaxAge time.Duration

	nodes    *Client
	verifier *Verifier
	scope    encrypted.Scope
}

// NewEncrypter returns an Encrypter for namespace ns. fair must be true exactly if the namespace uses fair ordering.
func (c *Client) NewEncrypter(v *Verifier, ns types.NamespaceID, fair bool) *Encrypter {
	return &Encrypter{MaxAge: time.Hour, nodes: c, verifier: v, scope: v.scope(ns, fair)}
}

func (v *Verifier) scope(ns types.NamespaceID, fair bool) encrypted.Scope {
	return encrypted.Scope{Separator: v.domain.Separator(), Namespace: ns, Fair: fair}
}

// Encrypt returns a ciphertext to pass to Client.Submit. It has at least encrypted.MinBytes bytes. It is valid in the
// current epoch, and also in the next one if that epoch's key is already final. If it is ordered later than that,
// readers drop it and it stays secret. The error wraps ErrNoEncryptionKey if the current epoch has no key.
func (e *Encrypter) Encrypt(ctx context.Context, plaintext []byte) ([]byte, error) {
	epoch, hubs, err := e.currentEpoch(ctx)
	if err != nil {
		return nil, fmt.Errorf("find the current epoch: %w", err)
	}
	if hubs {
		return nil, fmt.Errorf("%w: a network with hubs does not support encrypted transactions", ErrNoEncryptionKey)
	}
	current, err := e.nodes.EncryptionKey(ctx, e.verifier, epoch)
	if err != nil {
		return nil, err
	}
	keys := []encrypted.PublicKey{*current}
	// The next key may not be final yet. Asking every node would then wait for the timeout of each offline one.
	if next, err := e.nodes.encryptionKey(ctx, e.verifier, epoch+1, e.nodes.tryPreferred); err == nil {
		keys = append(keys, *next)
	}
	return encrypted.Encrypt(rand.Reader, e.scope, plaintext, keys...)
}

// currentEpoch returns the epoch of the block after the latest final one, and whether the latter has hubs.
func (e *Encrypter) currentEpoch(ctx context.Context) (epoch types.Epoch, hubs bool, err error) {
	err = e.nodes.tryNodes(ctx, func(ctx context.Context, base nodeURL) error {
		block, err := provenBlock(ctx, source{e.nodes, base}, e.verifier, "latest")
		if err != nil {
			return err
		}
		if age := time.Since(time.UnixMilli(int64(block.Header.TimestampMs))); e.MaxAge > 0 && age > e.MaxAge {
			return fmt.Errorf("%s: the node's latest block is %v old; use a node that is in sync, and check this "+
				"machine's clock", base, age.Round(time.Second))
		}
		e.nodes.noteBlock(block.Padded())
		if epoch, hubs = block.Slot.Epoch, block.WithHubs(); e.verifier.chain != nil {
			epoch = e.verifier.chain.params.EpochOf(block.Height + 1)
		}
		return nil
	})
	return epoch, hubs, err
}

// SubmitEncrypted encrypts a transaction for a namespace without fair ordering, submits it, and returns the hash of the
// ciphertext. Every call creates a different ciphertext. To retry without ordering the transaction twice, call
// Encrypter.Encrypt once and pass its result to Submit repeatedly. This feature is experimental.
func (c *Client) SubmitEncrypted(ctx context.Context, v *Verifier, ns types.NamespaceID,
	plaintext []byte) (types.Hash, error) {
	ciphertext, err := c.NewEncrypter(v, ns, false).Encrypt(ctx, plaintext)
	if err != nil {
		return types.Hash{}, err
	}
	return c.Submit(ctx, ns, ciphertext)
}
