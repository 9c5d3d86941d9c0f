package schema

import "github.com/espresso-avs/espresso/core/types"

// ReservationOffer describes the rate that an operator sells. A kB is 1,000 bytes.
type ReservationOffer struct {
	ChainID  uint64        `json:"chain_id"`
	AVS      types.Address `json:"avs"`
	Operator types.Address `json:"operator"` // the seller, and the payee of the vouchers
	// Vouchers is the address of the Vouchers contract. It is zero if the operator accepts no payments.
	Vouchers  types.Address `json:"vouchers"`
	NowMillis uint64        `json:"now_millis"` // the operator's clock, to which all signed times refer
	// PricePerMBGwei is the price of 1 kB/s for 1,000 seconds.
	PricePerMBGwei    uint64 `json:"price_per_mb_gwei"`
	TotalKBPerSecond  uint64 `json:"total_kb_per_second"` // what the operator can deliver now
	UnsoldKBPerSecond uint64 `json:"unsold_kb_per_second"`
}

// Reservation is the state of one account at an operator.
type Reservation struct {
	Offer   ReservationOffer `json:"offer"`
	Account types.Address    `json:"account"`
	// KBPerSecond is the rate that applies now. It is the highest of the grant and the terms, unless the operator can
	// no longer deliver all that it has sold.
	KBPerSecond        uint64            `json:"kb_per_second"`
	GrantedKBPerSecond uint64            `json:"granted_kb_per_second"` // free, and without an end
	Terms              []ReservationTerm `json:"terms"`                 // earliest end and highest rate first
	ReceivedGwei       uint64            `json:"received_gwei"`         // the next voucher adds to this total
	Voucher            *Voucher          `json:"voucher,omitempty"`     // proves ReceivedGwei
	// Secret authenticates the account's headers. Only the response to a purchase has it.
	Secret *types.Hash `json:"secret,omitempty"`
}

// ReservationTerm is a rate that an account holds from now until a given time. Terms overlap, and do not add up.
type ReservationTerm struct {
	KBPerSecond uint64 `json:"kb_per_second"`
	Until       uint64 `json:"until"` // in Unix seconds
}

// ReservationPurchase requests a term. Only the part that the account does not hold yet is charged, so a repeated
// purchase is free. A purchase with a rate of 0 only fetches the secret.
type ReservationPurchase struct {
	Account types.Address `json:"account"` // pays, and signs the submissions
	ReservationTerm
	SignedMillis uint64                 `json:"signed_millis"`
	Voucher      *Voucher               `json:"voucher,omitempty"` // needed unless the purchase is free
	Signature    types.AccountSignature `json:"signature"`
}

// Voucher is a payer's signed total of all that it has owed a payee. It converts to and from vouchers.Voucher.
type Voucher struct {
	Payee     types.Address          `json:"payee"`
	TotalGwei uint64                 `json:"total_gwei"`
	Signature types.AccountSignature `json:"signature"`
}
