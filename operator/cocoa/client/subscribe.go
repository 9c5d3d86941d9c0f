package client

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"

	"golang.org/x/sync/errgroup"
	"golang.org/x/time/rate"

	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/internal/httpx"
	"github.com/espresso-avs/espresso/operator/cocoa/wire"
)

// Sink receives and verifies the shares and proposals that relays push. Any error other than a context error means that
// the relay is faulty, and the client then backs off from it. A Sink must limit what it retains, because any operator
// can make a relay push payloads that are never proposed.
type Sink interface {
	// Share receives this node's share of a payload. Only its length has been checked. Pass it to
	// availability.Layer.AcceptUnproposed.
	Share(ctx context.Context, s wire.Share) error
	// Proposal receives an encoded types.ProposalMsg, which has not been verified.
	Proposal(ctx context.Context, message []byte) error
}

// These are the rate limits for one relay's push stream. Above them, the client reads more slowly.
const (
	framesPerSecond = 400
	bytesPerSecond  = 256 << 20
)

// Run keeps a push stream open to every relay until ctx ends.
func (c *Client) Run(ctx context.Context, sink Sink) error {
	group, ctx := errgroup.WithContext(ctx)
	for _, r := range c.relays {
		group.Go(func() error { return c.keepSubscribed(ctx, r, sink) })
	}
	group.Go(func() error { // block until ctx ends, even if there are no relays
		<-ctx.Done()
		return ctx.Err()
	})
	return group.Wait()
}

// keepSubscribed reopens a relay's push stream whenever it ends, after the relay's backoff.
func (c *Client) keepSubscribed(ctx context.Context, r *relay, sink Sink) error {
	for {
		err := c.subscribe(ctx, r, sink)
		if ctx.Err() != nil {
			return ctx.Err()
		}
		wait := c.cfg.RestTo
		if !errors.Is(err, errObserver) { // it is not the relay's fault if this node has no stake yet
			r.streamFailed.Store(true)
			r.startBackoff(err)
			wait = r.backoffLeft()
		}
		if err := clock.Sleep(ctx, wait); err != nil {
			return err
		}
	}
}

// backoffLeft returns the remaining backoff, but at least the initial one.
func (r *relay) backoffLeft() time.Duration {
	r.mu.Lock()
	defer r.mu.Unlock()
	return max(r.retryAt.Sub(r.cfg.Now()), r.cfg.Rest)
}

// subscribe reads one push stream until it ends, or until it has been idle for Config.Silence.
func (c *Client) subscribe(ctx context.Context, r *relay, sink Sink) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	idleTimer := time.AfterFunc(c.cfg.Silence, cancel)
	defer idleTimer.Stop()
	response, err := r.send(ctx, request{method: http.MethodGet, path: wire.PathStream, session: true}, http.StatusOK)
	if err != nil {
		return err
	}
	err = c.readFrames(ctx, r, response.Body, sink, idleTimer)
	return errors.Join(err, response.Body.Close())
}

// readFrames passes frames to sink until the stream fails.
func (c *Client) readFrames(ctx context.Context, r *relay, body io.Reader, sink Sink, idleTimer *time.Timer) error {
	in := bufio.NewReaderSize(body, 64<<10)
	version, err := in.ReadByte()
	if err != nil {
		return fmt.Errorf("read push stream: %w", err)
	}
	if version != wire.Version {
		return fmt.Errorf("%w: push stream has version %d", ErrMismatch, version)
	}
	r.streamFailed.Store(false)
	c.cfg.Log.Debug().Str("relay", httpx.Redact(r.url)).Msg("subscribed to the relay that distributes payloads")
	frames, bytes := rate.NewLimiter(framesPerSecond, framesPerSecond), rate.NewLimiter(bytesPerSecond, bytesPerSecond)
	for {
		kind, b, err := wire.ReadFrame(in, wire.MaxFrame(c.maxShare()))
		if err != nil {
			return fmt.Errorf("read push stream: %w", err)
		}
		idleTimer.Reset(c.cfg.Silence)
		if err := errors.Join(frames.Wait(ctx), bytes.WaitN(ctx, min(len(b), bytesPerSecond))); err != nil {
			return err
		}
		switch kind {
		case wire.KindProposal:
			err = sink.Proposal(ctx, b)
		case wire.KindShare:
			err = c.deliverShare(ctx, b, sink)
		case wire.KindHeartbeat:
		}
		if err != nil {
			return err
		}
	}
}

// deliverShare passes a pushed share to sink. It ignores shares for epochs that are not open.
func (c *Client) deliverShare(ctx context.Context, b []byte, sink Sink) error {
	s, err := wire.DecodeShare(b)
	if err != nil {
		return fmt.Errorf("%w: %w", ErrMismatch, err)
	}
	e, err := c.epoch(s.Epoch)
	if errors.Is(err, ErrUnknownEpoch) {
		return nil
	}
	if err != nil {
		return err
	}
	if !e.member || s.Claim.Size > c.cfg.MaxPayload || len(s.Bytes) != e.params.ShareLen(e.index, s.Claim.Size) {
		return fmt.Errorf("%w: a share of %d bytes for a payload of %d bytes cannot be this node's", ErrMismatch,
			len(s.Bytes), s.Claim.Size)
	}
	return sink.Share(ctx, s)
}
