package reservations

import (
	"context"
	"math"
	"net/netip"
	"time"

	"github.com/espresso-avs/espresso/client/reserved"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
)

// spareRequests is the number of requests per second that an account gets for retries and renewals. It also gets enough
// to use its whole rate with empty transactions.
const spareRequests = 20

// Ticket is a header with a valid tag. Its signature is not verified yet.
type Ticket struct {
	book    *Book
	account *account
	header  reserved.Header
	// Excess is set beyond the account's allowance of requests, where the limit for the client's address must apply.
	// The ticket still counts, because a seller that relayed a purchase knows the secret and can use up the allowance.
	Excess bool
}

// Admit checks the header of a request from a client, at the cost of two hashes. An invalid header results in an
// *Error, and does not affect the account.
func (b *Book) Admit(text string, client netip.Prefix) (*Ticket, error) {
	h, err := reserved.ParseHeader(text)
	if err != nil {
		return nil, b.reject(schema.ReasonReservationInvalid, "invalid %s header: %v", reserved.HeaderName, err)
	}
	if !h.HasTag(b.secretOf(h.Account)) {
		return nil, b.reject(schema.ReasonReservationInvalid,
			"invalid %s header: its tag does not match the secret of %s", reserved.HeaderName, h.Account)
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	now, a := b.cfg.Now(), b.accounts[h.Account]
	if a == nil || a.held(now) == 0 {
		return nil, b.reject(schema.ReasonReservationUnknown, "%s has no reservation at this operator", h.Account)
	}
	if err := b.checkUnused(h, now); err != nil {
		return nil, err
	}
	if !a.requests.add(1, float64(spareRequests+1000*a.held(now)/mempool.Overhead), math.Inf(1), now) {
		return &Ticket{b, a, h, true}, nil
	}
	b.used.add(h.Tag, now)
	a.client = client
	return &Ticket{b, a, h, false}, nil
}

// checkUnused returns an error if a header has expired, or may have been used. The caller must hold mu.
func (b *Book) checkUnused(h reserved.Header, now time.Time) error {
	if err := b.checkTime("header", h.SignedMillis, now); err != nil {
		return err
	}
	// The used headers are not stored. Subtracting the uptime keeps this check correct after the clock was adjusted.
	if start := now.Add(-now.Sub(b.opened)); h.SignedMillis < uint64(start.UnixMilli()) {
		return b.reject(schema.ReasonReservationExpired, "the header was signed before this operator restarted")
	}
	if b.used.recent[h.Tag] || b.used.older[h.Tag] {
		return b.reject(schema.ReasonReservationReplayed, "the header was already used")
	}
	return nil
}

// Claim returns an *Error unless the account has signed the header for the data with the given hash. If the
// header is dated ahead, Claim waits until that time. Every header that took effect is then older than the next start
// of the node, and cannot be replayed after it.
func (t *Ticket) Claim(ctx context.Context, hash types.Hash) (*Claim, error) {
	b := t.book
	if t.header.Hash != hash {
		return nil, b.reject(schema.ReasonReservationInvalid, "invalid %s header: it is for the hash %s instead of %s",
			reserved.HeaderName, t.header.Hash, hash)
	}
	if err := b.cfg.Seller.VerifyHeader(t.header); err != nil {
		return nil, b.reject(schema.ReasonReservationInvalid, "invalid %s header: %v", reserved.HeaderName, err)
	}
	if lead := time.UnixMilli(int64(t.header.SignedMillis)).Sub(b.cfg.Now()); lead > 0 {
		if err := clock.Sleep(ctx, min(lead, reserved.MaxClockLead)); err != nil {
			return nil, err
		}
	}
	if t.Excess {
		b.mu.Lock()
		defer b.mu.Unlock()
		if err := b.checkUnused(t.header, b.cfg.Now()); err != nil {
			return nil, err
		}
		b.used.add(t.header.Tag, b.cfg.Now())
	}
	return &Claim{ticket: t}, nil
}

// IsHolder reports whether the last valid header of a current reservation came from the client.
func (b *Book) IsHolder(client netip.Prefix) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, a := range b.accounts {
		if a.client == client && a.held(b.cfg.Now()) > 0 {
			return true
		}
	}
	return false
}

// usedHeaders holds the tags of used headers until those have expired. The limits on requests bound its size.
type usedHeaders struct {
	recent, older map[types.Hash]bool
	since         time.Time // When recent was created.
}

func (u *usedHeaders) add(tag types.Hash, now time.Time) {
	if now.Sub(u.since) > reserved.Lifetime+reserved.MaxClockLead {
		u.recent, u.older, u.since = map[types.Hash]bool{}, u.recent, now
	}
	u.recent[tag] = true
}
