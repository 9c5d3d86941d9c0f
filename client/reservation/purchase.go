package reservation

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/espresso-avs/espresso/client/reserved"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/client/vouchers"
	"github.com/espresso-avs/espresso/internal/httpx"
)

// These errors, and vouchers.ErrLimit, are reasons why a Buyer does not pay a seller.
var (
	ErrPrice       = errors.New("its price is above reservation.max_price_per_mb_gwei")
	ErrSoldOut     = errors.New("it does not have enough capacity for sale")
	ErrAlreadyPaid = errors.New("it charges again for time that is already paid")
)

// heldAt returns the rate that is granted or bought for the given Unix second.
func heldAt(r *schema.Reservation, second uint64) uint64 {
	rate := r.GrantedKBPerSecond
	for _, t := range r.Terms {
		if t.Until > second {
			rate = max(rate, t.KBPerSecond)
		}
	}
	return rate
}

// available returns the highest rate that the account can buy.
func available(r *schema.Reservation) uint64 {
	return heldAt(r, r.Offer.NowMillis/1000) + r.Offer.UnsoldKBPerSecond
}

// dueTerm returns the term to buy, which is zero while more than half of a term is left. A retry keeps the end of the
// last attempt, because that request may still arrive.
func (s *Settings) dueTerm(r *schema.Reservation, lastUntil uint64) schema.ReservationTerm {
	now, length := r.Offer.NowMillis/1000, uint64(s.term()/time.Second)
	switch {
	case heldAt(r, now+length/2) >= s.KBPerSecond:
		return schema.ReservationTerm{}
	case lastUntil > now+length/2:
		return schema.ReservationTerm{KBPerSecond: s.KBPerSecond, Until: lastUntil}
	}
	return schema.ReservationTerm{KBPerSecond: s.KBPerSecond, Until: now + length}
}

// renew buys the term that is due. Even if that fails, it fetches the secret for what the account already holds.
func (s *seller) renew(ctx context.Context, r *schema.Reservation) (err error) {
	if term := s.cfg.dueTerm(r, s.payments.lastUntil()); term.KBPerSecond > 0 && !s.delivery.standing().unpaid {
		p := schema.ReservationPurchase{ReservationTerm: term}
		if p.Voucher, err = s.pay(r, term); err == nil {
			err = s.purchase(ctx, r, p)
		}
	}
	if usable, _, _ := s.view(); usable == nil && r.KBPerSecond > 0 {
		err = errors.Join(err, s.purchase(ctx, r, schema.ReservationPurchase{}))
	}
	return err
}

// pay records a payment for the term, and then signs its voucher. It returns no voucher if the term is free.
func (s *seller) pay(r *schema.Reservation, term schema.ReservationTerm) (*schema.Voucher, error) {
	if left := available(r); left < term.KBPerSecond {
		return nil, fmt.Errorf("%w: %d kB/s are available to %s", ErrSoldOut, left, s.cfg.Account.Address())
	}
	cost, err := reserved.Cost(r, term)
	switch {
	case err != nil || cost == 0:
		return nil, err
	case s.payer == nil:
		return nil, fmt.Errorf("%w: the rate is not free for %s, and reservation.limit_gwei is 0", vouchers.ErrLimit,
			s.cfg.Account.Address())
	case r.Offer.PricePerMBGwei > s.cfg.MaxPricePerMBGwei:
		return nil, fmt.Errorf("%w: it charges %d gwei per MB", ErrPrice, r.Offer.PricePerMBGwei)
	case r.Offer.Vouchers != s.cfg.Vouchers:
		return nil, fmt.Errorf("it does not accept vouchers of the contract %s", s.cfg.Vouchers)
	}
	retry := s.payments.isRetry(r)
	if standing := s.unconfirmed.standing(); standing.unpaid && !retry {
		return nil, standing.err
	}
	if err := s.payments.add(r, term, cost); err != nil {
		return nil, err
	}
	if !retry {
		s.unconfirmed.failed(errNoRate)
	}
	has := vouchers.Received{TotalGwei: r.ReceivedGwei, Voucher: (*vouchers.Voucher)(r.Voucher)}
	voucher, err := s.payer.PayWithin(s.cfg.LimitGwei, r.Offer.Operator, has, cost)
	if errors.Is(err, vouchers.ErrLimit) {
		err = fmt.Errorf("%w; raise reservation.limit_gwei", err)
	}
	return (*schema.Voucher)(voucher), err
}

// purchase signs and sends a purchase, and records the response.
func (s *seller) purchase(ctx context.Context, r *schema.Reservation, p schema.ReservationPurchase) error {
	p.SignedMillis = r.Offer.NowMillis
	if err := reserved.SellerOf(&r.Offer).SignPurchase(&p, s.cfg.Account); err != nil {
		return err
	}
	body, err := json.Marshal(p)
	if err != nil {
		return fmt.Errorf("encode a purchase: %w", err)
	}
	bought, err := s.request(ctx, httpx.Request{Method: http.MethodPost, Path: reserved.Path, JSON: body})
	if err != nil {
		return err
	}
	if bought.Secret == nil {
		return errNoSecret
	}
	s.record(bought)
	return nil
}
