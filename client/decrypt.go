package client

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/espresso-avs/espresso/core/encrypted"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
)

// Decrypted is a namespace's part of a final block after decryption. In its Transactions, each ciphertext is replaced
// by its plaintext. Key transactions and dropped ciphertexts are left out.
type Decrypted struct {
	Namespace
	Ciphertexts []Ciphertext // the outcome for each of the block's ciphertexts, in order
}

// Ciphertext is the outcome for one encrypted transaction.
type Ciphertext struct {
	Hash      types.Hash   // the hash that Submit returned
	Plaintext []byte       // nil if it was dropped
	Dropped   error        // why it has no plaintext; wraps one of the errors of package encrypted
	KeyHeight types.Height // height of the block that contains its key, or 0
}

// Decrypter decrypts the blocks of one namespace. It has no state that needs to be stored. After a restart, create a
// new one and start at the first height that was not delivered. It is not safe for concurrent use.
type Decrypter struct {
	nodes    *Client
	verifier *Verifier
	reader   *encrypted.Reader
	pending  []*Namespace // the blocks that the reader has not delivered yet
}

// NewDecrypter returns a Decrypter for namespace ns. fair must be true exactly if the namespace uses fair ordering.
func (c *Client) NewDecrypter(v *Verifier, ns types.NamespaceID, fair bool) *Decrypter {
	return &Decrypter{nodes: c, verifier: v, reader: encrypted.NewReader(v.scope(ns, fair))}
}

// Next takes the verified block at the next height, and returns the blocks that no longer wait for a key, in order. It
// fails only if it cannot fetch the encryption key of the block's epoch. Call it again with the same block in that
// case.
func (d *Decrypter) Next(ctx context.Context, b *Namespace) ([]*Decrypted, error) {
	txs := dataOf(b)
	var key *encrypted.PublicKey
	if slices.ContainsFunc(txs, encrypted.IsCiphertext) {
		var err error
		if key, err = d.nodes.EncryptionKey(ctx, d.verifier, b.Epoch); err != nil &&
			!errors.Is(err, ErrNoEncryptionKey) {
			return nil, fmt.Errorf("decrypt height %d: %w", b.Height, err)
		}
	}
	d.pending = append(d.pending, b)
	var out []*Decrypted
	for _, done := range d.reader.NextIn(b.Padded, b.Height, key, txs) {
		out = append(out, newDecrypted(d.pending[0], done))
		d.pending[0], d.pending = nil, d.pending[1:]
	}
	return out, nil
}

// Waiting returns the number of ciphertexts that wait for a key.
func (d *Decrypter) Waiting() int { return d.reader.Waiting() }

func newDecrypted(ordered *Namespace, done encrypted.Block) *Decrypted {
	out := &Decrypted{Namespace: *ordered}
	out.Transactions = nil
	for _, tx := range done.Transactions {
		if tx.Dropped == nil {
			out.Transactions = append(out.Transactions, payload.Transaction{Namespace: ordered.ID, Data: tx.Data})
		}
		if tx.Encrypted {
			out.Ciphertexts = append(out.Ciphertexts, Ciphertext{Hash: ordered.Transactions[tx.Index].Hash(),
				Plaintext: tx.Data, Dropped: tx.Dropped, KeyHeight: tx.KeyHeight})
		}
	}
	return out
}

// FollowDecrypted is like Follow, but delivers plaintexts in place of encrypted transactions. It delivers a block once
// the keys for it and for all earlier blocks are final, or after encrypted.Deadline further blocks. It is for
// namespaces without fair ordering. This feature is experimental.
func (c *Client) FollowDecrypted(ctx context.Context, v *Verifier, from types.Height, ns types.NamespaceID,
	deliver func(*Decrypted) error) error {
	if c.blobs {
		return ErrBlobCombination
	}
	decrypter := c.NewDecrypter(v, ns, false)
	return c.FollowRaw(ctx, v, from, ns, func(b *Namespace) error {
		done, err := decrypter.Next(ctx, b)
		for retry, reported := c.newBackoff(), ""; err != nil; done, err = decrypter.Next(ctx, b) {
			if err.Error() != reported && ctx.Err() == nil {
				c.notice(err)
				reported = err.Error()
			}
			if err := retry.Wait(ctx); err != nil {
				return err
			}
		}
		for _, block := range done {
			if err := deliver(block); err != nil {
				return err
			}
		}
		return nil
	})
}

// errFound ends a stream once the wanted block has been delivered.
var errFound = errors.New("found")

// WaitDecrypted waits for the verified outcome of the ciphertext with the given hash, which must be in namespace ns at
// height h.
func (c *Client) WaitDecrypted(ctx context.Context, v *Verifier, h types.Height, ns types.NamespaceID,
	hash types.Hash) (out *Ciphertext, err error) {
	err = c.FollowDecrypted(ctx, v, h, ns, func(b *Decrypted) error {
		at := slices.IndexFunc(b.Ciphertexts, func(c Ciphertext) bool { return c.Hash == hash })
		if at < 0 {
			return fmt.Errorf("namespace %d has no ciphertext %s at height %d", ns, hash, h)
		}
		out = &b.Ciphertexts[at]
		return errFound
	})
	if out != nil {
		return out, nil
	}
	return nil, err
}
