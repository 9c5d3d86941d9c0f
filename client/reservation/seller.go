package reservation

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net/http"
	"sync"
	"time"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/client/reserved"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/client/vouchers"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/httpx"
)

const (
	// maxClockSkew limits how far a seller's clock may differ from this machine's. A seller could otherwise end each
	// term early, and sell the next one.
	maxClockSkew = time.Minute
	// staleAge is the greatest age of a seller's newest block. A seller that has lost its peers still accepts data.
	staleAge = 30 * time.Second
)

var (
	errNotPolled = errors.New("it has not responded yet")
	errNoSecret  = errors.New("it has not confirmed the reservation")
)

// seller tracks the reservation at one URL.
type seller struct {
	cfg     *Config
	payer   *vouchers.Payer
	url     string
	suspect chan struct{} // Signals that a submission failed, so the seller should be polled.

	delivery delivery
	// unconfirmed counts each payment as a failure until the seller provides the rate.
	unconfirmed delivery

	turn     chan struct{} // Holds a token during a refresh, and guards the next two fields.
	payments *payments     // nil if payer is nil
	notified Status

	mu      sync.Mutex          // Guards the fields below.
	state   *schema.Reservation // The last response, or nil if the seller cannot be used.
	stateAt time.Time
	secret  *types.Hash
	err     error     // The result of the last refresh.
	drained time.Time // When the data that was sent so far will have passed at the reserved rate.
}

func newSeller(cfg *Config, payer *vouchers.Payer, url string) (s *seller, err error) {
	s = &seller{
		cfg:     cfg,
		payer:   payer,
		url:     httpx.NodeBase(url),
		suspect: make(chan struct{}, 1),
		turn:    make(chan struct{}, 1),
		err:     errNotPolled,
	}
	if payer != nil {
		s.payments, err = openPayments(cfg, s.url)
	}
	return s, err
}

// refresh polls the seller, buys a term if one is due, and records the result.
func (s *seller) refresh(ctx context.Context) {
	select {
	case s.turn <- struct{}{}:
		defer func() { <-s.turn }()
	case <-ctx.Done():
		return
	}
	r, err := s.poll(ctx)
	if err == nil {
		if err = s.renew(ctx, r); s.rate() >= s.cfg.KBPerSecond {
			s.unconfirmed.succeeded(true)
		}
		s.delivery.lookUp(ctx, min(pollInterval, s.cfg.term()/4))
	}
	if errors.Is(ctx.Err(), context.Canceled) {
		return
	}
	s.mu.Lock()
	if s.err = err; r == nil && !isOverloaded(err) {
		s.state = nil
	}
	s.mu.Unlock()
	now, was := s.status(), s.notified
	s.notified = now
	if s.cfg.Notify != nil && (now.KBPerSecond != was.KBPerSecond || (now.Err == nil) != (was.Err == nil)) {
		s.cfg.Notify(now)
	}
}

// isOverloaded reports whether a seller is running, but cannot serve a poll now. It may still accept submissions.
func isOverloaded(err error) bool {
	rejection, ok := errors.AsType[*client.Error](err)
	return ok && (rejection.Status == http.StatusTooManyRequests || rejection.Status == http.StatusServiceUnavailable)
}

// poll returns the account's state, or an error if the seller must be neither paid nor used.
func (s *seller) poll(ctx context.Context) (*schema.Reservation, error) {
	newest, err := s.newestBlock(ctx)
	if errors.Is(err, context.DeadlineExceeded) {
		return nil, err
	}
	known := err == nil // A proxy may serve nothing but reservations and submissions.
	r, err := s.request(ctx, httpx.Request{Path: reserved.Path + "/" + s.cfg.Account.Address().String()})
	if err != nil {
		return nil, err
	}
	if known && clockOf(r).Sub(newest) > staleAge {
		return nil, fmt.Errorf("it has no block of the last %v", staleAge)
	}
	s.record(r)
	return r, nil
}

func (s *seller) newestBlock(ctx context.Context) (time.Time, error) {
	var height uint64
	var header schema.Header
	err := call(ctx, s.cfg.HTTP, httpx.Request{URL: s.url, Path: "/v0/status/block-height"}, &height)
	if err == nil {
		path := fmt.Sprintf("/v0/availability/header/%d", height)
		err = call(ctx, s.cfg.HTTP, httpx.Request{URL: s.url, Path: path}, &header)
	}
	return time.UnixMilli(int64(header.Fields.TimestampMillis)), err
}

// request returns the seller's response to a poll or a purchase, if its network and its clock are right.
func (s *seller) request(ctx context.Context, request httpx.Request) (*schema.Reservation, error) {
	request.URL = s.url
	// The header is optional. It exempts the request from the seller's limit for this IP address.
	request.Header, _ = s.header(types.Keccak([]byte(rand.Text())), 0)
	r := new(schema.Reservation)
	if err := call(ctx, s.cfg.HTTP, request, r); err != nil {
		return nil, err
	}
	if reserved.SellerOf(&r.Offer).Domain != s.cfg.Domain {
		return nil, fmt.Errorf("it belongs to another network, with the AVS %s on chain %d", r.Offer.AVS,
			r.Offer.ChainID)
	}
	if time.Since(clockOf(r)).Abs() > maxClockSkew {
		return nil, errors.New("its clock differs from this machine's by more than a minute")
	}
	return r, nil
}

func clockOf(r *schema.Reservation) time.Time { return time.UnixMilli(int64(r.Offer.NowMillis)) }

func (s *seller) record(r *schema.Reservation) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.state, s.stateAt = r, time.Now(); r.Secret != nil {
		s.secret = r.Secret
	}
}

// view returns the last response, the secret, and the time on the seller's clock. The response is nil unless the seller
// can be used.
func (s *seller) view() (r *schema.Reservation, secret types.Hash, now time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.state == nil || s.secret == nil {
		return nil, secret, now
	}
	return s.state, *s.secret, clockOf(s.state).Add(time.Since(s.stateAt))
}

// rate returns the kB per second that can be used now.
func (s *seller) rate() uint64 {
	r, _, now := s.view()
	if r == nil {
		return 0
	}
	return min(r.KBPerSecond, heldAt(r, uint64(now.Unix())), reserved.MaxKBPerSecond)
}

// refreshed reports whether the last poll and its purchase have succeeded.
func (s *seller) refreshed() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.err == nil
}

func (s *seller) status() Status {
	rate := s.rate()
	s.mu.Lock()
	err := s.err
	s.mu.Unlock()
	if undelivered := s.delivery.standing().err; undelivered != nil {
		rate, err = 0, errors.Join(undelivered, err)
	}
	active := rate >= s.cfg.KBPerSecond
	if !active && err == nil {
		err = fmt.Errorf("it provides %d of %d kB/s", rate, s.cfg.KBPerSecond)
	}
	return Status{URL: httpx.Redact(s.url), KBPerSecond: rate, Active: active, Err: named(s.url, err)}
}
