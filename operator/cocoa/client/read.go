package client

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/cocoa/wire"
)

// Accept is a function that verifies a payload and namespace table from a relay. It returns nil if re-encoding the
// payload gives the commitment. A context error is not held against the relay. It may be called concurrently.
type Accept func(ctx context.Context, d *wire.Document) error

// Document fetches and verifies the payload that has the commitment and size in claim. A caller that re-encodes the
// payload anyway can pass its own check as accept. If accept is nil, the client re-encodes it. The error is
// ErrNotFound, ErrNoRelay, or the last relay's failure.
func (c *Client) Document(ctx context.Context, e types.Epoch, claim savoiardi.Claim,
	accept Accept) (*wire.Document, error) {
	if err := claim.Check(); err != nil {
		return nil, err
	}
	if claim.Empty() {
		return &wire.Document{}, nil
	}
	if accept == nil {
		open, err := c.epoch(e)
		if err != nil {
			return nil, err
		}
		accept = open.encodesTo(claim)
	}
	return hedged(ctx, c, func(ctx context.Context, r *relay) (*wire.Document, error) {
		raw, err := r.fetch(ctx, wire.PathPayloads+claim.Commitment.String(), wire.MaxDocument(claim.Size))
		if err != nil {
			return nil, err
		}
		d, err := wire.DecodeDocument(raw, claim.Size)
		if err != nil {
			return nil, fmt.Errorf("%w: %w", ErrMismatch, err)
		}
		if uint64(len(d.Payload)) != claim.Size {
			return nil, fmt.Errorf("%w: payload of %d bytes, want %d", ErrMismatch, len(d.Payload), claim.Size)
		}
		if err := accept(ctx, d); err != nil {
			if ctx.Err() != nil {
				return nil, ctx.Err()
			}
			return nil, fmt.Errorf("%w: %w", ErrMismatch, err)
		}
		return d, nil
	})
}

// encodesTo returns a function that erasure-codes a downloaded payload and compares the commitment. It uses the
// namespace table that came with the payload, because the commitment covers that.
func (e *epoch) encodesTo(claim savoiardi.Claim) Accept {
	return func(_ context.Context, d *wire.Document) error {
		got, err := e.encode(d.Payload, payload.HashTable(d.Namespaces))
		if err == nil && got != claim.Commitment {
			err = fmt.Errorf("%w: re-encoding gives %s", savoiardi.ErrClaim, got)
		}
		return err
	}
}

func (e *epoch) encode(data []byte, table types.Hash) (types.Hash, error) {
	enc, err := savoiardi.NewEncoder(e.params)
	if err != nil {
		return types.Hash{}, err
	}
	got, err := enc.Encode(data, table, e.params.KeepNone())
	return got.Commitment, err
}

// Namespace holds one namespace's bytes, verified against a payload commitment.
type Namespace struct {
	Data  []byte // nil if the payload does not contain the namespace
	Table []types.Namespace
	Proof *payload.Proof
}

// Namespace fetches one namespace and verifies its proof. That does not show that the payload as a whole was
// erasure-coded correctly, for which the caller needs the operators' soundness certificate.
func (c *Client) Namespace(ctx context.Context, e types.Epoch, claim savoiardi.Claim,
	id types.NamespaceID) (*Namespace, error) {
	open, err := c.epoch(e)
	if err != nil {
		return nil, err
	}
	if err := claim.Check(); err != nil {
		return nil, err
	}
	const paths = 64 << 10 // allowance for the proof's Merkle paths
	path := wire.PathPayloads + claim.Commitment.String() + "/namespaces/" + strconv.FormatUint(uint64(id), 10)
	return hedged(ctx, c, func(ctx context.Context, r *relay) (*Namespace, error) {
		raw, err := r.fetch(ctx, path, wire.MaxDocument(claim.Size)+paths)
		if err != nil {
			return nil, err
		}
		table, proof, err := wire.DecodeNamespace(raw)
		if err != nil {
			return nil, fmt.Errorf("%w: %w", ErrMismatch, err)
		}
		header := types.Header{Payload: claim.Commitment, PayloadSize: claim.Size}
		data, err := payload.Verify(&header, table, open.params.Code, id, proof)
		if err != nil {
			return nil, fmt.Errorf("%w: %w", ErrMismatch, err)
		}
		return &Namespace{data, table, proof}, nil
	})
}

var errSlowerRelay = errors.New("a less preferred relay responded first")

// hedged calls request for one relay after another. It starts the next call when one fails or has not returned within
// Config.Hedge. On the first success, it cancels the other calls and waits for them.
func hedged[T any](ctx context.Context, c *Client, request func(context.Context, *relay) (T, error)) (T, error) {
	type response struct {
		from  int
		value T
		err   error
	}
	var zero T
	relays := c.availableRelays()
	if len(relays) == 0 {
		return zero, ErrNoRelay
	}
	ctx, cancel := context.WithCancel(ctx)
	responses := make(chan response, len(relays))
	var group errgroup.Group
	defer func() {
		cancel()
		_ = group.Wait() // the calls report their errors on the channel
	}()
	started, inFlight := 0, make([]bool, len(relays))
	next := func() {
		if started == len(relays) {
			return
		}
		i, r := started, relays[started]
		started, inFlight[i] = started+1, true
		group.Go(func() error {
			value, err := request(ctx, r)
			r.backOffIfAtFault(ctx, err)
			responses <- response{i, value, err}
			return nil
		})
	}
	next()
	hedge := time.NewTicker(c.cfg.Hedge)
	defer hedge.Stop()
	var last error
	for slices.Contains(inFlight, true) {
		select {
		case <-ctx.Done():
			return zero, ctx.Err()
		case <-hedge.C:
			next()
		case a := <-responses:
			inFlight[a.from] = false
			if a.err == nil {
				for i, r := range relays[:a.from] {
					if inFlight[i] {
						// a later relay responded first, so skip this one instead of delaying the next read too
						r.startBackoff(errSlowerRelay)
					}
				}
				return a.value, nil
			}
			if last == nil || !errors.Is(a.err, ErrNotFound) {
				last = a.err
			}
			next()
		}
	}
	return zero, last
}
