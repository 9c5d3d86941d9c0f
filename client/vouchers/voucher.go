// Package vouchers implements payments for data that are too small for an Ethereum transaction each
// (docs/markets/builders.md).
//
// A voucher is a signed running total of what a payer owes a payee. It is paid from the payer's deposit in the
// Vouchers contract, and the payee only has to redeem the newest one. It is unsecured until then, because the payer can
// empty that deposit at any time.
//
// A Payer signs vouchers, and a Payee accepts them. Both write to disk before they return.
package vouchers

import (
	"crypto/ecdsa"
	"errors"
	"fmt"
	"math/big"

	"github.com/ethereum/go-ethereum/crypto"

	"github.com/espresso-avs/espresso/core/market"
	"github.com/espresso-avs/espresso/core/types"
)

// MaxGwei is the largest total of a voucher, and the largest payment. Sums of a few such amounts cannot overflow.
const MaxGwei = 1 << 53

// These errors mean that a voucher is invalid, and that the payer's deposit does not cover a payment.
var (
	ErrInvalid = errors.New("invalid voucher")
	ErrDeposit = errors.New("insufficient voucher deposit")
)

var voucherType = types.Keccak([]byte("Voucher(address payee,uint128 total)"))

// Contract identifies a Vouchers contract. A voucher is only valid for one contract.
type Contract struct {
	ChainID uint64        `json:"chain_id"`
	Address types.Address `json:"address"`
}

// Digest returns the EIP-712 digest of a message in the contract's domain. The arguments are the type hash and the
// fields of the message, as 32-byte words.
func (c Contract) Digest(words ...types.Hash) types.Hash {
	var fields []byte
	for _, w := range words {
		fields = append(fields, w[:]...)
	}
	separator, body := types.Domain{ChainID: c.ChainID, AVS: c.Address}.Separator(), types.Keccak(fields)
	return types.Keccak([]byte{0x19, 0x01}, separator[:], body[:])
}

// Voucher is a payer's signed statement of all that it has ever owed a payee.
type Voucher struct {
	Payee     types.Address          `json:"payee"`
	TotalGwei uint64                 `json:"total_gwei"`
	Signature types.AccountSignature `json:"signature"`
}

// TotalWei returns the total in the unit that is signed, and that the contract expects.
func (v *Voucher) TotalWei() *big.Int {
	return new(big.Int).Mul(new(big.Int).SetUint64(v.TotalGwei), big.NewInt(1e9))
}

func (v *Voucher) digest(c Contract) types.Hash {
	var payee, total types.Hash
	copy(payee[len(payee)-len(v.Payee):], v.Payee[:])
	v.TotalWei().FillBytes(total[:])
	return c.Digest(voucherType, payee, total)
}

// Check returns an error that wraps ErrInvalid unless payer has signed the voucher for payee.
func (v *Voucher) Check(c Contract, payer, payee types.Address) error {
	if v.Payee != payee {
		return fmt.Errorf("%w: it pays %s instead of %s", ErrInvalid, v.Payee, payee)
	}
	if v.TotalGwei > MaxGwei {
		return fmt.Errorf("%w: its total exceeds %d gwei", ErrInvalid, uint64(MaxGwei))
	}
	if signer, err := market.Recover(v.digest(c), v.Signature); err != nil || signer != payer {
		return fmt.Errorf("%w: %s did not sign it for the contract %s on chain %d", ErrInvalid, payer, c.Address,
			c.ChainID)
	}
	return nil
}

// Received is what a payee has received from one payer. The payer's next voucher adds to this total.
type Received struct {
	TotalGwei uint64 `json:"total_gwei"`
	// Voucher is the payer's newest voucher, if the payee has one. It proves the total to a payer that lost its files.
	Voucher *Voucher `json:"voucher,omitempty"`
}

// Account is an Ethereum account that signs digests.
type Account interface {
	Address() types.Address
	Sign(digest types.Hash) (types.AccountSignature, error)
}

// Key returns the Account of a private key.
func Key(key *ecdsa.PrivateKey) Account { return keyAccount{key} }

type keyAccount struct{ key *ecdsa.PrivateKey }

func (a keyAccount) Address() types.Address {
	return types.Address(crypto.PubkeyToAddress(a.key.PublicKey))
}

func (a keyAccount) Sign(digest types.Hash) (s types.AccountSignature, err error) {
	raw, err := crypto.Sign(digest[:], a.key)
	if err != nil {
		return s, fmt.Errorf("sign with the key of %s: %w", a.Address(), err)
	}
	copy(s[:], raw)
	s[64] += 27 // Wallets and contracts expect a recovery ID of 27 or 28.
	return s, nil
}
