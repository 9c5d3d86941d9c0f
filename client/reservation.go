package client

import (
	"context"
	"net/http"
	"time"

	"github.com/espresso-avs/espresso/core/types"
)

// Reservation is a rate that operators have reserved for one account. Package client/reservation implements it.
type Reservation interface {
	// Send calls request for one of those operators after another, until a call succeeds. The request carries size
	// bytes of data with the given hash.
	Send(ctx context.Context, hash types.Hash, size int, request ReservedRequest) error
}

// ReservedRequest sends data to the operator at url. The header charges it to a reservation, and is valid once.
type ReservedRequest func(ctx context.Context, url string, header http.Header) error

// WithReservation sends all submissions to the operators of a reservation. If none of them accepts a submission, it
// goes to the client's own nodes as free data. See docs/rollups/reservations.md.
func WithReservation(r Reservation) Option { return func(c *Client) { c.reservation = r } }

// submission sends data to one node. The header is nil for free data.
type submission func(ctx context.Context, base nodeURL, header http.Header) error

// tryReserved is like tryCurrent, but first tries the operators of the reservation, if the client has one.
func (c *Client) tryReserved(ctx context.Context, hash types.Hash, size int, submit submission) error {
	if c.reservation != nil && c.sendReserved(ctx, hash, size, submit) == nil {
		c.accepted.Add(1)
		return nil
	}
	err := c.tryCurrent(ctx, func(ctx context.Context, base nodeURL) error { return submit(ctx, base, nil) })
	if err != nil {
		c.failed.Add(1)
		return err
	}
	c.accepted.Add(1)
	return nil
}

// Submissions returns how many of the client's submissions a node has accepted, and how many have failed at all nodes.
func (c *Client) Submissions() (accepted, failed uint64) { return c.accepted.Load(), c.failed.Load() }

// sendReserved leaves a third of the time until ctx's deadline for a free submission.
func (c *Client) sendReserved(ctx context.Context, hash types.Hash, size int, submit submission) error {
	if deadline, ok := ctx.Deadline(); ok {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, time.Until(deadline)/3*2)
		defer cancel()
	}
	return c.reservation.Send(ctx, hash, size, func(ctx context.Context, url string, header http.Header) error {
		return submit(ctx, nodeURL(url), header)
	})
}
