package client

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/availability"
	"github.com/espresso-avs/espresso/operator/cocoa/wire"
)

var _ availability.Relay = (*Client)(nil)

// Get implements availability.Relay. The caller, the data availability layer, verifies the payload. If there are
// several relays, the client verifies it too, so that a dishonest relay's response cannot win over an honest one's.
func (c *Client) Get(ctx context.Context, commitment types.Hash, limit int) ([]byte, error) {
	document, err := hedged(ctx, c, func(ctx context.Context, r *relay) ([]byte, error) {
		raw, err := r.fetch(ctx, wire.PathPayloads+commitment.String(), int64(limit))
		if err == nil && len(c.relays) > 1 {
			err = c.check(ctx, commitment, raw)
		}
		return raw, err
	})
	if errors.Is(err, ErrNotFound) || errors.Is(err, ErrNoRelay) {
		return nil, fmt.Errorf("%w: %w", availability.ErrUnavailable, err)
	}
	return document, err
}

// check verifies a downloaded payload against its commitment. It tries the erasure code of each open epoch, because a
// commitment does not identify its epoch.
func (c *Client) check(ctx context.Context, commitment types.Hash, raw []byte) error {
	d, err := wire.DecodeDocument(raw, c.cfg.MaxPayload)
	if err != nil {
		return fmt.Errorf("%w: %w", ErrMismatch, err)
	}
	c.mu.Lock()
	open := make([]*epoch, 0, len(c.epochs))
	for _, e := range c.epochs {
		open = append(open, e)
	}
	c.mu.Unlock()
	table := payload.HashTable(d.Namespaces)
	tried := map[savoiardi.Code]bool{} // epochs with the same erasure code give the same commitment
	for _, e := range open {
		if tried[e.params.Code] {
			continue
		}
		tried[e.params.Code] = true
		if err := ctx.Err(); err != nil {
			return err
		}
		if got, err := e.encode(d.Payload, table); err != nil || got == commitment {
			return err
		}
	}
	return fmt.Errorf("%w: it does not encode to %s in any open epoch", ErrMismatch, commitment)
}

// Put implements availability.Relay.
func (c *Client) Put(ctx context.Context, e types.Epoch, commitment types.Hash, document []byte) error {
	return c.upload(ctx, e, commitment, int64(len(document)), func() io.Reader { return bytes.NewReader(document) })
}
