package client

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
)

// Parts holds the verified data of selected namespaces of one finalized block.
type Parts struct {
	// Proofs holds an encoded payload.Proof for each namespace. A proof contains the namespace's bytes, or shows that
	// the namespace is absent.
	Proofs map[types.NamespaceID][]byte
	// Soundness certifies that the payload was erasure-coded correctly. It is set if the certificate arrived with the
	// proofs, for a block that had none before.
	Soundness *types.AvailabilityCert
	// Payload is the whole payload. It is set if a proof came without a certificate, and was therefore verified by
	// encoding the payload again.
	Payload []byte
	// BadEncoding is a proof that the payload was encoded incorrectly. The protocol treats such a payload as empty.
	BadEncoding []byte
	// Pruned is true if none of the nodes stores these namespaces at this height.
	Pruned bool
}

func (p *Parts) known() bool { return p.Proofs != nil || p.BadEncoding != nil }

// Parts fetches the data of the namespaces in ids, at most schema.MaxParts of them, for consecutive blocks that Blocks
// returned. It verifies the data against the headers, and stores the verified namespace tables in the blocks. If a node
// reports data as pruned, Parts tries the next node. It requests many blocks at once, but falls back to one request per
// block and namespace for older nodes.
func (c *Client) Parts(ctx context.Context, v *Verifier, b *Blocks, ids []types.NamespaceID) ([]Parts, error) {
	f := &partsFetch{client: c, verifier: v, Blocks: b, ids: slices.Compact(slices.Sorted(slices.Values(ids))),
		got: make([]Parts, len(b.Blocks)), params: map[types.Epoch]*savoiardi.Params{}}
	return f.got, c.tryUntilUnpruned(ctx, func(ctx context.Context, base nodeURL) error {
		f.base = base
		return f.fetchAll(ctx)
	}, func() int { return slices.IndexFunc(f.got, func(p Parts) bool { return p.Pruned }) }, b.Blocks)
}

// tryUntilUnpruned calls fetch for one node after another, until no block is missing because of pruning. The function
// pruned returns the index of such a block, or a negative number. The result is also nil if every node responded and
// some blocks are pruned on all of them.
func (c *Client) tryUntilUnpruned(ctx context.Context, fetch nodeRequest, pruned func() int,
	blocks []*types.Block) error {
	responded := 0
	err := c.tryNodes(ctx, func(ctx context.Context, base nodeURL) error {
		if err := fetch(ctx, base); err != nil {
			return err
		}
		responded++
		if i := pruned(); i >= 0 {
			return fmt.Errorf("%s has pruned the payload at height %d", base, blocks[i].Height)
		}
		return nil
	})
	if responded == len(c.urls) {
		return nil
	}
	return err
}

// partsFetch is the state of one call to Parts.
type partsFetch struct {
	*Blocks
	client   *Client
	verifier *Verifier
	ids      []types.NamespaceID // ascending
	got      []Parts
	base     nodeURL // URL of the current node
	params   map[types.Epoch]*savoiardi.Params
}

func (f *partsFetch) wants(i int) bool {
	return f.Blocks.Blocks[i].Header.PayloadSize > 0 && !f.got[i].known()
}

// fetchAll requests all missing namespaces. A response may cover only the first of the requested blocks.
func (f *partsFetch) fetchAll(ctx context.Context) error {
	for i := 0; i < len(f.got); {
		if !f.wants(i) {
			i++
			continue
		}
		first := f.Blocks.Blocks[i].Height
		responses, err := f.client.requestParts(ctx, f.base, f.Blocks.Blocks[i:], f.ids)
		if lacksRoute(err) {
			return f.fetchEach(ctx)
		}
		for n := 0; err == nil && n < len(responses); n++ {
			err = f.accept(ctx, i+n, &responses[n])
		}
		if err != nil {
			return fmt.Errorf("%s: namespaces starting at height %d: %w", f.base, first, err)
		}
		i += len(responses)
	}
	return nil
}

func (f *partsFetch) fetchEach(ctx context.Context) error {
	for i := range f.got {
		if err := f.fetchOne(ctx, i); err != nil {
			return err
		}
	}
	return nil
}

// accept verifies a node's response for block i. It falls back to fetchOne if proofs are missing, or if the block has
// no certificate of correct erasure coding, so that its whole payload may be needed.
func (f *partsFetch) accept(ctx context.Context, i int, a *schema.BlockParts) error {
	b := f.Blocks.Blocks[i]
	if !f.wants(i) {
		return nil
	}
	if f.got[i].Pruned = a.Pruned; a.Pruned {
		return nil
	}
	if len(a.Proofs) != len(f.ids) {
		return f.fetchOne(ctx, i)
	}
	params := f.params[b.Slot.Epoch]
	if params == nil {
		var err error
		if params, err = f.verifier.params(&b.Words); err != nil {
			return err
		}
		f.params[b.Slot.Epoch] = params
	}
	table, proofs := schema.Table(a.Table), make(map[types.NamespaceID][]byte, len(f.ids))
	for n, id := range f.ids {
		proof, err := payload.DecodeProof(a.Proofs[n])
		if err == nil {
			_, err = payload.Verify(&b.Header, table, params.Code, id, proof)
		}
		if err != nil {
			return unproven("height %d, namespace %d: %w", b.Height, id, err)
		}
		if proof.Present && f.Soundness[i] == nil {
			return f.fetchOne(ctx, i)
		}
		proofs[id] = a.Proofs[n]
	}
	b.Namespaces, f.got[i] = table, Parts{Proofs: proofs}
	return nil
}

// fetchOne requests the namespaces of block i one at a time, each with a self-contained proof.
func (f *partsFetch) fetchOne(ctx context.Context, i int) error {
	if !f.wants(i) {
		return nil
	}
	b, got := f.Blocks.Blocks[i], Parts{Proofs: map[types.NamespaceID][]byte{}}
	for _, id := range f.ids {
		var part *Namespace
		var proof *schema.NamespaceProof
		err := retryRateLimited(ctx, func() (err error) {
			part, proof, err = f.client.proveVia(ctx, f.base, f.verifier, b.Height, id, false)
			return err
		})
		if isPrunedResponse(err) {
			f.got[i] = Parts{Pruned: true}
			return nil
		}
		if err == nil && part.Block != b.Hash() {
			err = unproven("%s: the proof for height %d is for a different block", f.base, b.Height)
		}
		if err != nil {
			return err
		}
		b.Namespaces = schema.Table(proof.Table)
		if proof.BadEncoding != nil {
			f.got[i] = Parts{BadEncoding: proof.BadEncoding}
			return nil
		}
		got.Proofs[id] = proof.Proof
		switch _, _, present := payload.Find(b.Namespaces, id); {
		case !present:
			// A proof of absence needs neither a certificate nor the payload, so they were not verified.
		case proof.Soundness != nil:
			got.Soundness = new(proof.Soundness.Cert())
		default:
			got.Payload = proof.Payload
		}
	}
	f.got[i] = got
	return nil
}

// These constants control how retryRateLimited retries a request that a node rejected with a rate limit error.
const (
	rateLimitDelay    = time.Second
	rateLimitAttempts = 10
)

func retryRateLimited(ctx context.Context, ask func() error) error {
	for try := 1; ; try++ {
		err := ask()
		var apiErr *Error
		if !errors.As(err, &apiErr) || apiErr.Answer.Reason != schema.ReasonRate || try == rateLimitAttempts ||
			clock.Sleep(ctx, rateLimitDelay) != nil {
			return err
		}
	}
}

// lacksRoute reports whether err means that the node's version does not have the requested route. All releases use the
// same error text for this.
func lacksRoute(err error) bool {
	var apiErr *Error
	return errors.As(err, &apiErr) && apiErr.Status == http.StatusNotFound && apiErr.Answer.Error == "no such path"
}
