// Package reserved defines the messages with which an account buys a rate from an operator, and submits data within
// that rate. Buyers and operators both use it. It does no I/O.
package reserved

import (
	"encoding/binary"
	"errors"
	"fmt"
	"time"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/market"
	"github.com/espresso-avs/espresso/core/types"
)

// Path is the route for reservations. GET returns a schema.ReservationOffer. POST takes a schema.ReservationPurchase,
// and returns a schema.Reservation. GET with a slash and an account appended returns that account's reservation.
const Path = "/v0/reservations"

// These limits apply at every operator.
const (
	MaxTerm           = time.Hour        // How far in the future a term may end.
	Lifetime          = 30 * time.Second // How long a purchase or a header is valid after it was signed.
	MaxClockLead      = 2 * time.Second  // How far the time of signing may be ahead of the operator's clock.
	MaxKBPerSecond    = 1_000_000
	MaxPricePerMBGwei = 1_000_000_000
)

var purchaseType = types.Keccak([]byte(
	"ReservationPurchase(address operator,uint64 kbPerSecond,uint64 until,uint64 totalGwei,uint64 signedMillis)"))

// Signer is an Ethereum account that signs digests. vouchers.Key returns one.
type Signer interface {
	Address() types.Address
	Sign(digest types.Hash) (types.AccountSignature, error)
}

// Seller identifies an operator of one network. A signature is only valid for one seller.
type Seller struct {
	Domain   types.Domain
	Operator types.Address
}

// SellerOf returns the seller that an offer names.
func SellerOf(o *schema.ReservationOffer) Seller {
	return Seller{types.Domain{ChainID: o.ChainID, AVS: o.AVS}, o.Operator}
}

// SignPurchase sets the purchase's account and signature. All other fields must be final.
func (s Seller) SignPurchase(p *schema.ReservationPurchase, by Signer) (err error) {
	p.Account = by.Address()
	if p.Signature, err = by.Sign(s.PurchaseDigest(p)); err != nil {
		return fmt.Errorf("sign the purchase of a reservation: %w", err)
	}
	return nil
}

// VerifyPurchase returns an error unless the purchase's account has signed it for this seller.
func (s Seller) VerifyPurchase(p *schema.ReservationPurchase) error {
	return s.verify(s.PurchaseDigest(p), p.Signature, p.Account)
}

// PurchaseDigest returns the EIP-712 digest of a purchase. Without a voucher, the signed total is 0.
func (s Seller) PurchaseDigest(p *schema.ReservationPurchase) types.Hash {
	var total uint64
	if p.Voucher != nil {
		total = p.Voucher.TotalGwei
	}
	return s.digest(purchaseType, word(p.KBPerSecond), word(p.Until), word(total), word(p.SignedMillis))
}

// Cost returns the price in gwei of the part of a term that an account does not hold yet, at the time of r.Offer. It
// returns an error if the term or the price exceeds a limit.
func Cost(r *schema.Reservation, want schema.ReservationTerm) (uint64, error) {
	from := r.Offer.NowMillis / 1000
	switch {
	case want.KBPerSecond > MaxKBPerSecond:
		return 0, fmt.Errorf("the rate exceeds %d kB/s", MaxKBPerSecond)
	case want.Until > from+uint64((MaxTerm+MaxClockLead)/time.Second):
		return 0, errors.New("the term ends more than an hour from now")
	case r.Offer.PricePerMBGwei > MaxPricePerMBGwei:
		return 0, fmt.Errorf("the price exceeds %d gwei per MB", MaxPricePerMBGwei)
	}
	var kB uint64
	addMissing := func(held, until uint64) {
		if until > from {
			kB += (want.KBPerSecond - min(want.KBPerSecond, max(held, r.GrantedKBPerSecond))) * (until - from)
			from = until
		}
	}
	for _, t := range r.Terms {
		addMissing(t.KBPerSecond, min(t.Until, want.Until))
	}
	addMissing(0, want.Until)
	return (kB*r.Offer.PricePerMBGwei + 999) / 1000, nil
}

// digest returns the EIP-712 digest of a message whose first field is the operator.
func (s Seller) digest(typeHash types.Hash, fields ...[]byte) types.Hash {
	var operator types.Hash
	copy(operator[len(operator)-len(s.Operator):], s.Operator[:])
	separator, body := s.Domain.Separator(), types.Keccak(append([][]byte{typeHash[:], operator[:]}, fields...)...)
	return types.Keccak([]byte{0x19, 0x01}, separator[:], body[:])
}

func (s Seller) verify(digest types.Hash, signature types.AccountSignature, account types.Address) error {
	if signer, err := market.Recover(digest, signature); err != nil || signer != account {
		return fmt.Errorf("%s did not sign it for the operator %s of this network", account, s.Operator)
	}
	return nil
}

func word(n uint64) []byte { return binary.BigEndian.AppendUint64(make([]byte, 24, 32), n) }
