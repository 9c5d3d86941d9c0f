package client

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/cocoa/wire"
)

// Upload sends a payload to one relay, which pushes each subscribed operator its share. It tries the next relay only if
// one fails, so it uploads the payload once regardless of the number of operators (docs/internals/tiramisu.md, claim
// 2). It returns when a relay has accepted the payload.
func (c *Client) Upload(ctx context.Context, e types.Epoch, commitment types.Hash, d *wire.Document) error {
	return c.UploadPaced(ctx, e, commitment, d, func(_ context.Context, r io.Reader) io.Reader { return r })
}

// UploadPaced is like Upload, but reads the request's body through the reader that pace returns.
func (c *Client) UploadPaced(ctx context.Context, e types.Epoch, commitment types.Hash, d *wire.Document,
	pace func(context.Context, io.Reader) io.Reader) error {
	head := wire.Head(d.Namespaces)
	return c.upload(ctx, e, commitment, d.Len(), func() io.Reader {
		return pace(ctx, io.MultiReader(bytes.NewReader(head), bytes.NewReader(d.Payload)))
	})
}

func (c *Client) upload(ctx context.Context, e types.Epoch, commitment types.Hash, size int64,
	body func() io.Reader) error {
	q := request{method: http.MethodPut, path: wire.PathPayloads + commitment.String() + epochQuery(uint64(e)),
		session: true, size: size, body: body}
	if err := c.sendToAny(ctx, q, http.StatusCreated, http.StatusOK); err != nil {
		return fmt.Errorf("upload payload %s: %w", commitment.Short(), err)
	}
	return nil
}

// Propose sends an encoded types.ProposalMsg that this node signed to one relay, which pushes it to all subscribed
// operators of the epoch.
func (c *Client) Propose(ctx context.Context, e types.Epoch, message []byte) error {
	q := request{method: http.MethodPost, path: wire.PathProposals + epochQuery(uint64(e)), session: true,
		size: int64(len(message)),
		body: func() io.Reader { return bytes.NewReader(message) }}
	if err := c.sendToAny(ctx, q, http.StatusNoContent); err != nil {
		return fmt.Errorf("relay proposal: %w", err)
	}
	return nil
}

// sendToAny tries one relay after another until one accepts the request.
func (c *Client) sendToAny(ctx context.Context, q request, want ...int) error {
	last := ErrNoRelay
	for _, r := range c.availableRelays() {
		last = c.sendTo(ctx, r, q, want...)
		if last == nil || ctx.Err() != nil {
			return last
		}
	}
	return last
}

func (c *Client) sendTo(ctx context.Context, r *relay, q request, want ...int) error {
	limited, cancel := context.WithTimeout(ctx, c.cfg.timeout(q.size))
	defer cancel()
	response, err := r.send(limited, q, want...)
	if err == nil {
		// drain the body to reuse the connection
		_, err = io.Copy(io.Discard, io.LimitReader(response.Body, wire.MaxJSON))
		err = errors.Join(err, response.Body.Close())
	}
	r.backOffIfAtFault(ctx, err)
	return err
}
