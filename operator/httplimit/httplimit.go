// Package httplimit offers the protections of the project's HTTP servers to other modules: per-client limits on request
// rates, connections and buffered responses, timeouts for stalled transfers, and graceful shutdown.
//
// Code in this module uses internal/httpx, which implements them.
package httplimit

import (
	"context"
	"net"
	"net/http"
	"net/netip"
	"time"

	"github.com/espresso-avs/espresso/internal/httpx"
)

// ProgressPart is the number of bytes that a client must transfer within the timeout of BoundSilence.
const ProgressPart = httpx.ProgressPart

// Rates is a rate limiter with one token bucket per client.
type Rates = httpx.Rates

// Counter limits the number of connections or streams that clients have open.
type Counter = httpx.Counter

// Unread limits the memory of responses that have been built but not yet read.
type Unread = httpx.Unread

// ClientOf returns the key under which a remote address is limited: its IPv4 address, or its IPv6 /64.
func ClientOf(remote string) netip.Prefix { return httpx.ClientOf(remote) }

// NewRates returns a limiter that allows each client perSecond requests per second, with bursts of burst. It tracks at
// most clients clients.
func NewRates(perSecond float64, burst, clients int) *Rates {
	return httpx.NewRates(perSecond, burst, clients)
}

// NewCounter returns a Counter with the limit each per client, and the limit all in total.
func NewCounter(each, all int) *Counter { return httpx.NewCounter(each, all) }

// NewUnread returns a budget of each bytes per client, and all bytes in total.
func NewUnread(each, all int64) *Unread { return httpx.NewUnread(each, all) }

// Listen returns a listener that immediately closes connections above the limits.
func Listen(inner net.Listener, open *Counter) net.Listener { return httpx.Listen(inner, open) }

// BoundSilence disconnects clients that need longer than silence for one MiB of a request or response.
func BoundSilence(next http.Handler, silence time.Duration) http.Handler {
	return httpx.BoundSilence(next, silence)
}

// Serve runs the server until ctx ends, and then waits up to grace for requests in progress. It closes the listener.
func Serve(ctx context.Context, server *http.Server, listener net.Listener, grace time.Duration) error {
	return httpx.Run(ctx, server, listener, grace)
}
