package reservation

import (
	"context"
	"errors"
	"net/http"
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

// Send implements client.Reservation. It stays with one seller, so that submissions keep their order. It uses the next
// one if that seller fails, if its rate is used up, or if the same data is submitted again.
func (b *Buyer) Send(ctx context.Context, hash types.Hash, size int, request client.ReservedRequest) error {
	previous, _ := b.sentTo.Get(hash)
	var ready, others []*failover.Member[*seller]
	for _, m := range b.group.Ordered() {
		switch s := m.Endpoint; {
		case s.rate() == 0:
		case s == previous || s.exhausted():
			others = append(others, m)
		default:
			ready = append(ready, m)
		}
	}
	send := func(ctx context.Context, s *seller) (*seller, error) { return s, s.send(ctx, hash, size, request) }
	used, err := failover.FirstOf(ctx, b.group, append(ready, others...), send)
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

func (s *seller) send(ctx context.Context, hash types.Hash, size int, request client.ReservedRequest) error {
	s.meter(size)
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
	takes := time.Duration(size+overheadBytes) * time.Millisecond / time.Duration(max(s.rate(), 1))
	s.mu.Lock()
	defer s.mu.Unlock()
	if backlog := max(time.Until(s.drained), 0); backlog < 2*burst {
		s.drained = time.Now().Add(backlog + takes)
	}
}

func (s *seller) exhausted() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return time.Until(s.drained) >= burst
}
