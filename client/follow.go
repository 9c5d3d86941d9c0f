package client

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/backoff"
)

// maxBackoffFactor limits the backoff between attempts to this multiple of the retry interval.
const maxBackoffFactor = 20

// proofQuery makes a node wait briefly for a new block's soundness certificate, and omit the list of transactions,
// which repeats the bytes of the proof. A node of release 0.4.0 or earlier ignores it.
const proofQuery = "?wait=true&transactions=false"

// Verified fetches the transactions of namespace ns at height h and verifies them. It tries each node until one returns
// a valid proof. The node waits briefly for the certificate that a new payload was erasure-coded correctly. Only if it
// gets none, Verified downloads the whole payload and re-encodes it.
func (c *Client) Verified(ctx context.Context, v *Verifier, h types.Height, ns types.NamespaceID) (*Namespace, error) {
	out, _, err := c.Prove(ctx, v, h, ns, false)
	return out, err
}

// Prove is like Verified, but also returns the proof, which can be stored and verified offline. If whole is true, Prove
// downloads and re-encodes the payload even if operators have certified that it was erasure-coded correctly.
func (c *Client) Prove(ctx context.Context, v *Verifier, h types.Height, ns types.NamespaceID,
	whole bool) (*Namespace, *schema.NamespaceProof, error) {
	var out *Namespace
	var proof *schema.NamespaceProof
	err := c.tryNodes(ctx, func(ctx context.Context, base nodeURL) (err error) {
		out, proof, err = c.proveVia(ctx, base, v, h, ns, whole)
		return err
	})
	if err != nil {
		return nil, nil, err
	}
	return out, proof, nil
}

// proveVia implements Prove for a single node.
func (c *Client) proveVia(ctx context.Context, base nodeURL, v *Verifier, h types.Height, ns types.NamespaceID,
	whole bool) (*Namespace, *schema.NamespaceProof, error) {
	data := &schema.NamespaceData{}
	path := fmt.Sprintf("/v0/availability/block/%d/namespace/%d%s", h, ns, proofQuery)
	if err := c.do(ctx, http.MethodGet, base, path, nil, data); err != nil {
		return nil, nil, err
	}
	out, err := c.check(ctx, base, v, data.Proof, h, ns)
	if err == nil && whole && data.Proof.BadEncoding == nil {
		err = c.reencode(ctx, base, v, data.Proof)
	}
	return out, data.Proof, err
}

// Decided waits until a node reports the block that contains the transaction, for at most the duration within. The
// result is not verified.
func (c *Client) Decided(ctx context.Context, tx types.Hash, within time.Duration) (*schema.TransactionData, error) {
	ctx, cancel := context.WithTimeout(ctx, within)
	defer cancel()
	return c.waitDecided(ctx, tx)
}

// check verifies the proof that a node returned for height h and namespace ns.
func (c *Client) check(ctx context.Context, base nodeURL, v *Verifier, p *schema.NamespaceProof, h types.Height,
	ns types.NamespaceID) (*Namespace, error) {
	if p == nil {
		return nil, fmt.Errorf("%s: height %d: %w", base, h, unproven("the response contains no proof"))
	}
	if p.Height != uint64(h) || p.Namespace != uint64(ns) {
		return nil, fmt.Errorf("%s: %w", base, unproven(
			"got a proof for height %d and namespace %d, want height %d and namespace %d",
			p.Height, p.Namespace, h, ns))
	}
	if err := v.fetchTables(ctx, c, base, &p.Finality); err != nil {
		return nil, err
	}
	out, err := v.Namespace(p)
	if errors.Is(err, ErrNotYetKnown) {
		err = c.reencode(ctx, base, v, p)
	}
	if err != nil {
		return nil, fmt.Errorf("%s: height %d: %w", base, h, err)
	}
	c.noteBlock(out.Padded)
	return out, nil
}

// reencode downloads the whole payload and verifies it by erasure-coding it again, so that no certificate of correct
// encoding is needed. It adds the payload to p.
func (c *Client) reencode(ctx context.Context, base nodeURL, v *Verifier, p *schema.NamespaceProof) error {
	whole := &schema.PayloadData{}
	if err := c.do(ctx, http.MethodGet, base, fmt.Sprintf("/v0/availability/payload/%d", p.Height), nil,
		whole); err != nil {
		return errors.Join(ErrNotYetKnown, err)
	}
	block := p.Finality.Header.Words()
	if err := v.Payload(&block, schema.Table(p.Table), whole.Data.Raw); err != nil {
		return err
	}
	p.Payload = whole.Data.Raw // the proof can now be verified offline
	return nil
}

// Follow streams the verified transactions of namespace ns, starting at height from. It calls deliver exactly once for
// each height, in order, including heights without transactions. If a node is offline, slow or sends invalid data,
// Follow fails over to the next one. It runs until ctx ends or deliver fails, and returns that error. To resume after a
// restart, pass the last delivered height plus one. It only decrypts transactions if the client was created with
// WithDecryption, and only reads blobs if it was created with WithBlobs.
func (c *Client) Follow(ctx context.Context, v *Verifier, from types.Height, ns types.NamespaceID,
	deliver func(*Namespace) error) error {
	if c.blobs {
		return c.FollowBlobs(ctx, v, from, ns, deliver)
	}
	if c.decrypt {
		return c.FollowDecrypted(ctx, v, from, ns, func(b *Decrypted) error { return deliver(&b.Namespace) })
	}
	return c.FollowRaw(ctx, v, from, ns, deliver)
}

// FollowRaw is like Follow, but always delivers the transactions as they were ordered, including ciphertexts and keys.
func (c *Client) FollowRaw(ctx context.Context, v *Verifier, from types.Height, ns types.NamespaceID,
	deliver func(*Namespace) error) error {
	path := func(h types.Height) string {
		return fmt.Sprintf("/v0/availability/stream/blocks/%d/namespace/%d%s", h, ns, proofQuery)
	}
	decode := func(ctx context.Context, base nodeURL, h types.Height, line []byte) (*Namespace, error) {
		var data schema.StreamedNamespace
		if err := unmarshalLine(base, h, line, &data); err != nil {
			return nil, err
		}
		return c.check(ctx, base, v, data.Proof, h, ns)
	}
	s := newStream(c, from, path, decode, deliver)
	s.sequential = v.chain == nil // The caller's Tables function may depend on what deliver has done.
	return s.run(ctx)
}

// Watch is like Follow, but does not verify the data. Use it for monitoring, not to derive a rollup's state.
func (c *Client) Watch(ctx context.Context, from types.Height, ns types.NamespaceID,
	deliver func(*schema.StreamedNamespace) error) error {
	path := func(h types.Height) string {
		return fmt.Sprintf("/v0/availability/stream/blocks/%d/namespace/%d", h, ns)
	}
	decode := func(_ context.Context, base nodeURL, h types.Height, line []byte) (*schema.StreamedNamespace, error) {
		var data schema.StreamedNamespace
		if err := unmarshalLine(base, h, line, &data); err != nil {
			return nil, err
		}
		if data.Height != uint64(h) {
			return nil, fmt.Errorf("%s: got height %d, want %d", base, data.Height, h)
		}
		return &data, nil
	}
	return newStream(c, from, path, decode, deliver).run(ctx)
}

// Headers streams every header in order, starting at height from, without verifying it. It runs until ctx ends or
// deliver fails, and returns that error.
func (c *Client) Headers(ctx context.Context, from types.Height, deliver func(*schema.Header) error) error {
	path := func(h types.Height) string { return fmt.Sprintf("/v0/availability/stream/headers/%d", h) }
	decode := func(_ context.Context, base nodeURL, h types.Height, line []byte) (*schema.Header, error) {
		var header schema.Header
		if err := unmarshalLine(base, h, line, &header); err != nil {
			return nil, err
		}
		if header.Fields.Height != uint64(h) {
			return nil, fmt.Errorf("%s: got height %d, want %d", base, header.Fields.Height, h)
		}
		return &header, nil
	}
	return newStream(c, from, path, decode, deliver).run(ctx)
}

func (c *Client) newBackoff() *backoff.Backoff {
	return backoff.New(c.retryInterval, maxBackoffFactor*c.retryInterval)
}
