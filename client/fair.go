package client

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/espresso-avs/espresso/core/encrypted"
	"github.com/espresso-avs/espresso/core/fair"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// Protection selects how a namespace protects its transactions against front-running. All senders and readers of the
// namespace must use the same value. Both features are experimental. See docs/rollups/encryption.md.
type Protection struct {
	// Encrypted means that transactions may be encrypted, and are decrypted after their position is final.
	Encrypted bool
	// FairOrder means that transactions are ordered by the time at which a quorum of operators received them. Only
	// transactions that were sent with SubmitFair count.
	FairOrder bool
}

// SubmitFair sends a transaction to a node for fair ordering. The operator that accepts it keeps it in memory until its
// position is final. It is ordered inside a list, so it cannot be looked up by its hash. Use FollowProtected to see it.
// If it is submitted again, it may be delivered twice. To encrypt it, pass the result of Encrypter.Encrypt.
func (c *Client) SubmitFair(ctx context.Context, ns types.NamespaceID, data []byte) error {
	_, err := c.Submit(ctx, ns, fair.Submission(data))
	return err
}

// FollowProtected is like Follow, for a namespace with encryption, fair ordering or both. With fair ordering, a block
// has the transactions whose position became final in it, and FollowProtected first reads the 2,048 blocks before from.
// With encryption, a block is delivered with its plaintexts once their keys are final.
func (c *Client) FollowProtected(ctx context.Context, v *Verifier, from types.Height, ns types.NamespaceID,
	p Protection, deliver func(*Namespace) error) error {
	if c.blobs {
		return ErrBlobCombination
	}
	reader := c.NewProtectedReader(v, from, ns, p)
	return c.FollowRaw(ctx, v, reader.First(), ns, func(b *Namespace) error {
		done, err := reader.Next(ctx, b)
		for i := 0; err == nil && i < len(done); i++ {
			err = deliver(done[i])
		}
		return err
	})
}

// ProtectedReader applies fair ordering and then decryption to the blocks of a namespace. It has no state that needs to
// be stored. It is not safe for concurrent use.
type ProtectedReader struct {
	nodes     *Client
	verifier  *Verifier
	from      types.Height
	order     *fair.Reader // nil without fair ordering
	decrypter *Decrypter   // nil without encryption
}

// NewProtectedReader returns a reader that delivers the blocks of namespace ns, starting at height from.
func (c *Client) NewProtectedReader(v *Verifier, from types.Height, ns types.NamespaceID,
	p Protection) *ProtectedReader {
	r := &ProtectedReader{nodes: c, verifier: v, from: from}
	if p.FairOrder {
		r.order = fair.NewReader(fair.Verifier{Separator: v.domain.Separator(), Namespace: ns, Crypto: verify.BLS{}})
	}
	if p.Encrypted {
		r.decrypter = c.NewDecrypter(v, ns, p.FairOrder)
	}
	return r
}

// First returns the height of the first block to pass to Next.
func (r *ProtectedReader) First() types.Height {
	if r.order == nil {
		return r.from
	}
	return max(fair.First(r.from), min(r.from, 1)) // the genesis block has no transactions
}

// Next takes the verified block at the next height, and returns the blocks that are complete now, in order. Their Bytes
// are nil. It retries until it has fetched the stake tables and the encryption key that it needs. It fails if ctx ends,
// or if the verifier has fixed stake tables and lacks one. The reader cannot be used after an error.
func (r *ProtectedReader) Next(ctx context.Context, b *Namespace) ([]*Namespace, error) {
	placed := *b
	placed.Bytes = nil
	if r.order != nil {
		var err error
		if placed.Transactions, err = r.place(ctx, b); err != nil {
			return nil, err
		}
	}
	if b.Height < r.from {
		return nil, nil
	}
	if r.decrypter == nil {
		return []*Namespace{&placed}, nil
	}
	var out []*Namespace
	err := r.retry(ctx, func() error {
		done, err := r.decrypter.Next(ctx, &placed)
		for _, block := range done {
			out = append(out, &block.Namespace)
		}
		return err
	})
	return out, err
}

// place returns the transactions that the cut-offs in a block deliver. With encryption, it adds the block's decryption
// keys, which are not in lists.
func (r *ProtectedReader) place(ctx context.Context, b *Namespace) (out []payload.Transaction, err error) {
	txs := dataOf(b)
	if slices.ContainsFunc(txs, fair.IsTagged) {
		var current, previous verify.Committee
		if current, err = r.committee(ctx, b.Epoch); err == nil && hasListOfPreviousEpoch(b.Epoch, txs) {
			previous, err = r.committee(ctx, b.Epoch-1)
		}
		if err != nil {
			return nil, fmt.Errorf("verify the fair order at height %d: %w", b.Height, err)
		}
		for _, data := range r.order.NextIn(b.Padded, b.Height, current, previous, txs).Transactions {
			out = append(out, payload.Transaction{Namespace: b.ID, Data: data})
		}
	}
	for _, tx := range b.Transactions {
		if r.decrypter != nil && encrypted.IsKeys(tx.Data) {
			out = append(out, tx)
		}
	}
	return out, nil
}

func hasListOfPreviousEpoch(current types.Epoch, txs [][]byte) bool {
	return current > 0 && slices.ContainsFunc(txs, func(tx []byte) bool {
		l, err := fair.DecodeList(tx)
		return err == nil && l.Epoch == current-1
	})
}

// committee returns the verified stake table of an epoch.
func (r *ProtectedReader) committee(ctx context.Context, e types.Epoch) (verify.Committee, error) {
	table, err := r.verifier.tables(e)
	if chain := r.verifier.chain; errors.Is(err, ErrTable) && chain != nil {
		err = r.retry(ctx, func() (err error) {
			table, err = chain.Reached(ctx, r.nodes, e)
			return err
		})
	}
	if err != nil {
		return nil, err
	}
	return table, nil
}

// retry calls f until it succeeds or ctx ends. It passes each new error to the client's notice callback.
func (r *ProtectedReader) retry(ctx context.Context, f func() error) error {
	for backoff, reported := r.nodes.newBackoff(), ""; ; {
		err := f()
		if err == nil {
			return nil
		}
		if err.Error() != reported && ctx.Err() == nil {
			r.nodes.notice(err)
			reported = err.Error()
		}
		if err := backoff.Wait(ctx); err != nil {
			return err
		}
	}
}
