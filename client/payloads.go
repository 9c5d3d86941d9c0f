package client

import (
	"context"
	"fmt"
	"net/http"
	"slices"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
)

// Payload is the verified payload of a finalized block.
type Payload struct {
	Raw []byte
	// BadEncoding is a proof that the payload was encoded incorrectly. The protocol treats such a payload as empty.
	BadEncoding []byte
	// Pruned is true if none of the nodes still stores this payload.
	Pruned bool
}

// known reports whether the payload, or a proof that it was erasure-coded incorrectly, has been fetched.
func (p *Payload) known() bool { return p.Raw != nil || p.BadEncoding != nil }

// These limits on bytes and blocks per request keep one client from delaying a node's other readers. A payload larger
// than maxFetch is requested on its own.
const (
	maxFetch       = 8 << 20
	maxFetchBlocks = 100
)

// Payloads fetches the payloads of consecutive blocks that Blocks returned. It verifies each payload by erasure-coding
// it again, so it needs no certificates of correct encoding, and stores the verified namespace tables in the blocks. If
// a node reports a payload as pruned, Payloads tries the next node.
func (c *Client) Payloads(ctx context.Context, v *Verifier, blocks []*types.Block) ([]Payload, error) {
	f := &payloadFetch{client: c, verifier: v, blocks: blocks, got: make([]Payload, len(blocks)),
		encoders: map[types.Epoch]*savoiardi.Encoder{}}
	return f.got, c.tryUntilUnpruned(ctx, func(ctx context.Context, base nodeURL) error {
		f.base = base
		return f.fetchAll(ctx)
	}, func() int { return slices.IndexFunc(f.got, func(p Payload) bool { return p.Pruned }) }, blocks)
}

// payloadFetch is the state of one call to Payloads.
type payloadFetch struct {
	client   *Client
	verifier *Verifier
	base     nodeURL // URL of the current node
	blocks   []*types.Block
	got      []Payload
	encoders map[types.Epoch]*savoiardi.Encoder
}

func (f *payloadFetch) wants(i int) bool {
	return f.blocks[i].Header.PayloadSize > 0 && !f.got[i].known()
}

// fetchAll requests the missing payloads, newest first. A pruned payload proves nothing about older ones, because a
// full node can have gaps.
func (f *payloadFetch) fetchAll(ctx context.Context) error {
	for until := len(f.blocks); until > 0; {
		if !f.wants(until - 1) {
			until--
			continue
		}
		from, size := until-1, f.blocks[until-1].Header.PayloadSize
		for from > 0 && until-from < maxFetchBlocks && size+f.blocks[from-1].Header.PayloadSize <= maxFetch {
			from--
			size += f.blocks[from].Header.PayloadSize
		}
		err := f.fetch(ctx, from, until)
		if isPrunedResponse(err) {
			err = f.fetchUnpruned(ctx, from, until)
		}
		if err != nil {
			return err
		}
		until = from
	}
	return nil
}

// fetch requests the payloads of f.blocks[from:until]. A node rejects the range if any of it is pruned.
func (f *payloadFetch) fetch(ctx context.Context, from, until int) error {
	var responses []schema.Block
	first := f.blocks[from].Height
	err := retryRateLimited(ctx, func() error {
		return f.client.download(ctx, f.base, fmt.Sprintf("/v0/availability/block/%d/%d", first,
			first+types.Height(until-from)), f.blocks[from:until], &responses)
	})
	switch {
	case err != nil:
		return err
	case len(responses) != until-from:
		return unproven("%s: got %d payloads, want %d", f.base, len(responses), until-from)
	}
	for i := range responses {
		if err := f.check(ctx, from+i, &responses[i].Payload); err != nil {
			return fmt.Errorf("%s: height %d: %w", f.base, f.blocks[from+i].Height, err)
		}
	}
	return nil
}

// fetchUnpruned fetches the payloads of a partly pruned range that the node has, and marks the others.
func (f *payloadFetch) fetchUnpruned(ctx context.Context, from, until int) error {
	pruned, err := f.client.findPruned(ctx, f.base, f.blocks[from:until])
	for i := from; i < until && err == nil; {
		count := slices.Index(append(pruned[i-from:], true), true)
		if count == 0 || !f.wants(i) {
			f.got[i].Pruned, count = f.wants(i), 1
		} else {
			err = f.halve(ctx, i, i+count)
		}
		i += count
	}
	return err
}

// halve fetches a range, and divides it for as long as the node reports a part of it as pruned.
func (f *payloadFetch) halve(ctx context.Context, from, until int) error {
	if err := f.fetch(ctx, from, until); !isPrunedResponse(err) {
		return err
	}
	if until-from == 1 {
		f.got[from].Pruned = f.wants(from)
		return nil
	}
	middle := from + (until-from)/2
	if err := f.halve(ctx, middle, until); err != nil {
		return err
	}
	return f.halve(ctx, from, middle)
}

// check verifies payload i by erasure-coding it again. If the node sent no data, check requests a proof that the
// payload was encoded incorrectly.
func (f *payloadFetch) check(ctx context.Context, i int, p *schema.Payload) error {
	block := f.blocks[i]
	if !f.wants(i) {
		return nil
	}
	if len(p.Raw) == 0 {
		return f.checkEmpty(ctx, i)
	}
	table := schema.Table(p.Namespaces)
	if err := checkPayload(&block.Header, table, p.Raw, func() (*savoiardi.Encoder, error) {
		return f.encoder(block)
	}); err != nil {
		return err
	}
	block.Namespaces, f.got[i] = table, Payload{Raw: p.Raw}
	return nil
}

// encoder returns the erasure encoder for b's epoch. Encoders are cached, because creating one takes longer than
// encoding a small payload.
func (f *payloadFetch) encoder(b *types.Block) (e *savoiardi.Encoder, err error) {
	if e = f.encoders[b.Slot.Epoch]; e == nil {
		e, err = f.verifier.encoder(&b.Words)
		f.encoders[b.Slot.Epoch] = e
	}
	return e, err
}

// checkEmpty verifies that block i counts as empty even though its header declares a payload. That requires a proof
// that the payload was erasure-coded incorrectly, which the response for any namespace contains.
func (f *payloadFetch) checkEmpty(ctx context.Context, i int) error {
	block := f.blocks[i]
	var data schema.NamespaceData
	if err := f.client.do(ctx, http.MethodGet, f.base, fmt.Sprintf("/v0/availability/block/%d/namespace/0",
		block.Height), nil, &data); err != nil {
		return err
	}
	if data.Proof == nil || data.Proof.BadEncoding == nil {
		return unproven("the node sent neither the payload nor a bad-encoding proof")
	}
	if data.Proof.Height != uint64(block.Height) || types.Hash(data.Proof.Finality.Hash) != block.Hash() {
		return unproven("the proof is for a different block")
	}
	if _, err := f.verifier.Namespace(data.Proof); err != nil {
		return err
	}
	block.Namespaces, f.got[i] = schema.Table(data.Proof.Table), Payload{BadEncoding: data.Proof.BadEncoding}
	return nil
}

// checkPayload verifies a complete payload by erasure-coding it again and comparing the commitment with that of a
// finalized header.
func checkPayload(h *types.Header, table []types.Namespace, raw []byte,
	encoder func() (*savoiardi.Encoder, error)) error {
	if err := payload.Check(h, table); err != nil {
		return unproven("payload: %w", err)
	}
	if uint64(len(raw)) != h.PayloadSize {
		return unproven("payload has %d bytes, but the header declares %d", len(raw), h.PayloadSize)
	}
	claim := payload.ClaimOf(h, table)
	if claim.Empty() {
		return nil
	}
	e, err := encoder()
	if err != nil {
		return err
	}
	again, err := e.Encode(raw, claim.Table, e.Params().KeepNone())
	if err != nil {
		return err
	}
	if err := claim.Matches(again); err != nil {
		return unproven("payload: %w", err)
	}
	return nil
}
