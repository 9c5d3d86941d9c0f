package reservation

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"time"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/client/reserved"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/failover"
)

const (
	// These values estimate a seller's meter. A seller allows a burst of two seconds, so the estimate has a margin.
	overheadBytes = 128
	burst         = time.Second
	// signAttempts limits the headers for one submission to one seller.
	signAttempts = 3
)

// receipt records which seller has accepted a submission.
type receipt struct {
	seller *seller
	due    time.Time // When the data must be final. It is zero for data beyond the rate.
}

// Send implements client.Reservation. It stays with one seller, so that submissions keep their order. It uses the next
// one if that seller fails, if its rate is used up, or if the same data is submitted again.
func (b *Buyer) Send(ctx context.Context, hash types.Hash, size int, request client.ReservedRequest) error {
	send := func(ctx context.Context, s *seller) (receipt, error) { return s.submit(ctx, hash, size, request) }
	used, err := failover.FirstOf(ctx, b.group, b.candidates(hash, size), send)
	if errors.Is(err, failover.ErrNoSource) {
		err = errors.New("the reservation is not active at any operator")
	}
	if err != nil {
		b.unsent.Add(1)
		return err
	}
	b.sent.Add(1)
	b.sentTo.Add(hash, used)
	return nil
}

var _ client.SellerList = (*Buyer)(nil)

// Sellers implements client.SellerList. The URLs may have credentials.
func (b *Buyer) Sellers(hash types.Hash, size int) (urls []string) {
	for _, m := range b.candidates(hash, size) {
		urls = append(urls, m.Endpoint.url)
	}
	return urls
}

// SendTo implements client.SellerList. A copy uses the rate at its seller, and causes no payment. A transaction with
// copies does not show which seller delivers data, so it is not looked up.
func (b *Buyer) SendTo(ctx context.Context, url string, hash types.Hash, size int,
	request client.ReservedRequest) error {
	for _, s := range b.sellers {
		s.delivery.forgetSample(hash)
	}
	chosen := slices.DeleteFunc(b.group.Ordered(), func(m *failover.Member[*seller]) bool {
		return m.Endpoint.url != url
	})
	send := func(ctx context.Context, s *seller) (receipt, error) { return s.submit(ctx, hash, size, request) }
	_, err := failover.FirstOf(ctx, b.group, chosen, send)
	if err == nil {
		b.sent.Add(1)
	}
	return err
}

// candidates returns the sellers to try, in order. One that has failed goes first once after each backoff, because it
// would otherwise be paid indefinitely without being tested.
func (b *Buyer) candidates(hash types.Hash, size int) []*failover.Member[*seller] {
	previous, _ := b.sentTo.Get(hash)
	var trials, ready, others, failing []*failover.Member[*seller]
	for _, m := range b.group.Ordered() {
		s := m.Endpoint
		standing := s.delivery.standing()
		if standing.failing {
			b.group.Failed(m)
		}
		switch {
		case s.rate() == 0:
		case standing.trialDue && s.owes(size):
			trials = append(trials, m)
		case standing.unusable:
		case standing.failing:
			failing = append(failing, m)
		case s == previous.seller || s.exhausted():
			others = append(others, m)
		default:
			ready = append(ready, m)
		}
	}
	return slices.Concat(trials, ready, others, failing)
}

// submit sends data, and records the outcome in s.delivery.
func (s *seller) submit(ctx context.Context, hash types.Hash, size int, request client.ReservedRequest) (receipt,
	error) {
	out, owed := receipt{seller: s}, ctx.Err() == nil && s.owes(size)
	s.meter(size)
	err := s.send(ctx, hash, request)
	rejection, rejected := errors.AsType[*client.Error](err)
	switch {
	case err == nil:
		if s.delivery.succeeded(false); owed {
			out.due = time.Now().Add(deliveryTime + s.takes(size))
		}
	case rejected && rejection.Status == http.StatusRequestEntityTooLarge, errors.Is(ctx.Err(), context.Canceled):
	case owed:
		s.delivery.failed(err)
	}
	return out, err
}

func (s *seller) send(ctx context.Context, hash types.Hash, request client.ReservedRequest) error {
	for attempt := 0; ; attempt++ {
		header, err := s.header(hash, attempt)
		if err != nil {
			return err
		}
		if err = request(ctx, s.url, header); err == nil {
			return nil
		}
		if rejection, ok := errors.AsType[*client.Error](err); ok {
			switch rejection.Answer.Reason {
			case schema.ReasonReservationReplayed, schema.ReasonReservationExpired:
				if attempt+1 < signAttempts {
					continue
				}
			case schema.ReasonReservationInvalid, schema.ReasonReservationUnknown:
				s.forgetSecret()
			}
		}
		select {
		case s.suspect <- struct{}{}:
		default: // A signal is already pending.
		}
		return err
	}
}

// header signs a request. The number of the attempt makes it differ from one that was signed in the same millisecond.
func (s *seller) header(hash types.Hash, attempt int) (http.Header, error) {
	r, secret, now := s.view()
	if r == nil {
		return nil, errNoSecret
	}
	now = now.Add(time.Duration(attempt) * time.Millisecond)
	h, err := reserved.SellerOf(&r.Offer).SignHeader(s.cfg.Account, secret, hash, now)
	if err != nil {
		return nil, err
	}
	return http.Header{reserved.HeaderName: {h.String()}}, nil
}

func (s *seller) forgetSecret() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.secret = nil
}

// meter counts a submission. The seller does not charge data beyond the rate, because it treats that as free data.
func (s *seller) meter(size int) {
	takes := s.takes(size)
	s.mu.Lock()
	defer s.mu.Unlock()
	if backlog := max(time.Until(s.drained), 0); backlog < 2*burst {
		s.drained = time.Now().Add(backlog + takes)
	}
}

// takes returns the time in which a submission passes at the reserved rate.
func (s *seller) takes(size int) time.Duration {
	return time.Duration(size+overheadBytes) * time.Millisecond / time.Duration(max(s.rate(), 1))
}

// owes reports whether a submission is safely within the rate, and within the rest of a term that is being renewed.
func (s *seller) owes(size int) bool {
	return s.refreshed() && !s.exhausted() && s.takes(size) <= s.cfg.term()/4
}

func (s *seller) exhausted() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return time.Until(s.drained) >= burst
}
