package reservations

import (
	"context"
	"errors"
	"net/netip"
	"time"

	"github.com/espresso-avs/espresso/client/reserved"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/client/vouchers"
	"github.com/espresso-avs/espresso/core/types"
)

const (
	// maxTerms limits the overlapping terms of an account. Only a renewal at a lower rate adds one.
	maxTerms = 8
	// depositTimeout limits the wait for Ethereum where the deposit is cached or optional.
	depositTimeout = 2 * time.Second
)

// Purchase stores the requested term, and returns the account's reservation with its secret. It only keeps the voucher
// if it adds something to the reservation, so a repeated or rejected purchase costs nothing. A rejection is an *Error.
func (b *Book) Purchase(ctx context.Context, p *schema.ReservationPurchase,
	client netip.Prefix) (*schema.Reservation, error) {
	if err := b.checkTime("purchase", p.SignedMillis, b.cfg.Now()); err != nil {
		return nil, err
	}
	if err := b.cfg.Seller.VerifyPurchase(p); err != nil {
		return nil, b.reject(schema.ReasonReservationInvalid, "invalid purchase: %v", err)
	}
	cost, err := b.quote(p)
	if err == nil && cost > 0 {
		err = b.checkVoucher(ctx, p, client) // This may wait for Ethereum, so it must not block other purchases.
	}
	if err != nil {
		return nil, err
	}
	b.selling.Lock()
	defer b.selling.Unlock()
	if cost > 0 {
		if err := b.sell(ctx, p); err != nil {
			return nil, err
		}
	}
	r, secret := b.describe(p.Account), b.secretOf(p.Account)
	r.Secret = &secret
	return r, nil
}

// quote returns the price of a purchase, which is 0 only if the account already holds the term. It returns an error if
// the operator cannot sell the term.
func (b *Book) quote(p *schema.ReservationPurchase) (gwei uint64, err error) {
	r := b.describe(p.Account)
	r.Offer.PricePerMBGwei = max(1, r.Offer.PricePerMBGwei) // Without a price, the limit below is 0.
	if gwei, err = reserved.Cost(r, p.ReservationTerm); err != nil {
		return 0, b.reject(schema.ReasonBadRequest, "invalid purchase: %v", err)
	}
	if gwei == 0 {
		return 0, nil
	}
	if len(withTerm(r.Terms, p.ReservationTerm)) > maxTerms {
		return 0, b.reject(schema.ReasonBadRequest, "the account already has %d terms with different rates", maxTerms)
	}
	if available := b.availableTo(p.Account); p.KBPerSecond > available {
		return 0, b.reject(schema.ReasonReservationSoldOut,
			"this operator can reserve at most %d kB/s for the account now, but %d were requested", available,
			p.KBPerSecond)
	}
	return gwei, nil
}

// availableTo returns the highest rate that an account can buy. Every term starts immediately, so a holder can always
// renew its rate before another account can buy it.
func (b *Book) availableTo(address types.Address) uint64 {
	forRenewal, forSale := b.salesLimit(true), b.salesLimit(false)
	b.mu.Lock()
	defer b.mu.Unlock()
	var own uint64
	now := b.cfg.Now()
	if a := b.accounts[address]; a != nil {
		own = a.held(now)
	} else if len(b.accounts) >= MaxAccounts {
		return 0
	}
	others := b.sumHeld(now) - own
	return max(min(own, forRenewal-min(forRenewal, others)), forSale-min(forSale, others))
}

func (b *Book) checkVoucher(ctx context.Context, p *schema.ReservationPurchase, client netip.Prefix) error {
	if p.Voucher == nil {
		return b.reject(schema.ReasonReservationUnpaid, "the purchase is not free, and has no voucher")
	}
	if err := (*vouchers.Voucher)(p.Voucher).Check(b.cfg.Payee.Contract(), p.Account,
		b.cfg.Seller.Operator); err != nil {
		return b.reject(schema.ReasonReservationUnpaid, "%v", err)
	}
	if !b.hasPaid(p.Account) && !b.lookups.allowPurchase(client, b.cfg.Now()) {
		return b.reject(schema.ReasonUnavailable, "too many purchases for new accounts came from this IP address")
	}
	switch err := b.cfg.Payee.Covers(ctx, p.Account, p.Voucher.TotalGwei); {
	case errors.Is(err, vouchers.ErrDeposit):
		return b.reject(schema.ReasonReservationDeposit, "%v", err)
	case err != nil: // Its text may name the operator's Ethereum provider.
		return b.reject(schema.ReasonUnavailable, "this operator cannot read the account's deposit on Ethereum now")
	}
	return nil
}

// sell takes the payment and adds the term. The caller must hold b.selling.
//
// The voucher and the term are in different files. The sale is therefore stored first, and takes effect when the
// voucher is stored. After a crash, load finds either both or neither.
func (b *Book) sell(ctx context.Context, p *schema.ReservationPurchase) error {
	cost, err := b.quote(p)
	if err != nil || cost == 0 {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, depositTimeout)
	defer cancel()
	err = b.cfg.Payee.Collect(ctx, p.Account, (*vouchers.Voucher)(p.Voucher), cost, func() error {
		return b.save(&sale{p.Account, p.ReservationTerm, p.Voucher.TotalGwei})
	})
	if errors.Is(err, vouchers.ErrUnderpaid) {
		return b.reject(schema.ReasonReservationUnpaid, "%v", err)
	}
	if err != nil {
		return err
	}
	b.addTerm(p.Account, p.ReservationTerm)
	return b.save(nil)
}

func (b *Book) addTerm(address types.Address, t schema.ReservationTerm) {
	b.mu.Lock()
	defer b.mu.Unlock()
	a := b.accounts[address]
	if a == nil {
		a = &account{}
		b.accounts[address] = a
	}
	a.terms = withTerm(a.currentTerms(b.cfg.Now()), t)
}
