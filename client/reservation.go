package client

import (
	"context"
	"net/http"
	"time"

	"github.com/espresso-avs/espresso/core/encrypted"
	"github.com/espresso-avs/espresso/core/fair"
	"github.com/espresso-avs/espresso/core/types"
)

// Reservation is a rate that operators have reserved for one account. Package client/reservation implements it.
type Reservation interface {
	// Send calls request for one of those operators after another, until a call succeeds. The request carries data
	// with the given hash, which counts as size bytes.
	Send(ctx context.Context, hash types.Hash, size int, request ReservedRequest) error
}

// ReservedRequest sends data to the operator at url. The header charges it to a reservation, and is valid once.
type ReservedRequest func(ctx context.Context, url string, header http.Header) error

// WithReservation sends all submissions to the operators of a reservation. If none of them accepts a submission, it
// goes to the client's own nodes as free data. See docs/rollups/reservations.md.
func WithReservation(r Reservation) Option { return func(c *Client) { c.reservation = r } }

// submission sends data to one node. The header is nil for free data.
type submission func(ctx context.Context, base nodeURL, header http.Header) error

// These estimate what operators charge for the list around a fair submission, and for its padding in
// types.ProtocolPadded.
const (
	fairListBytes    = 2 << 10
	fairPaddingBytes = 8 << 10
)

// noteBlock records whether a verified block has types.FlagPadded. No later block is without that flag.
func (c *Client) noteBlock(padded bool) {
	if padded {
		c.padded.Store(true)
	}
}

// chargedSize returns the size of a transaction with the surcharges for encryption and fair ordering. They
// include padding once the client has verified a block that needs it.
func (c *Client) chargedSize(data []byte) int {
	size, padding := len(data), 0
	if inner, isFair := fair.CutSubmission(data); isFair {
		data, size, padding = inner, 2*(len(inner)+fairListBytes), fairPaddingBytes
	}
	if encrypted.IsCiphertext(data) {
		size, padding = size+2*encrypted.MinKeysBytes, padding+encrypted.MinBytes
	}
	if c.padded.Load() {
		size += padding
	}
	return size
}

// tryTransaction is like tryReserved. It adds the surcharges, and lets the reservation check that the transaction
// becomes final.
func (c *Client) tryTransaction(ctx context.Context, hash types.Hash, data []byte, submit submission) error {
	_, isFair := fair.CutSubmission(data)
	size, reserved := c.chargedSize(data), false
	err := c.tryReserved(ctx, hash, size, func(ctx context.Context, base nodeURL, header http.Header) error {
		reserved = header != nil
		return submit(ctx, base, header)
	})
	if w, ok := c.reservation.(DeliveryWatcher); ok && err == nil && reserved && !isFair {
		w.Watch(hash, c.deliveryCheck(hash))
	}
	return err
}

// tryReserved is like tryCurrent, but first tries the operators of the reservation, if the client has one.
func (c *Client) tryReserved(ctx context.Context, hash types.Hash, size int, submit submission) error {
	if c.reservation != nil && c.sendReserved(ctx, hash, size, submit) == nil {
		return c.countSubmission(nil)
	}
	return c.countSubmission(c.tryCurrent(ctx, func(ctx context.Context, base nodeURL) error {
		return submit(ctx, base, nil)
	}))
}

// countSubmission counts the result of a submission, and returns it.
func (c *Client) countSubmission(err error) error {
	if err != nil {
		c.failed.Add(1)
	} else {
		c.accepted.Add(1)
	}
	return err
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
