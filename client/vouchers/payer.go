package vouchers

import (
	"errors"
	"fmt"
	"math"
	"sync"

	"github.com/espresso-avs/espresso/core/types"
)

// ErrLimit means that a payment would exceed the payer's spending limit.
var ErrLimit = errors.New("the spending limit is reached")

// Payer signs the vouchers of one account. It is safe for concurrent use.
type Payer struct {
	contract Contract
	account  Account
	ledger   *ledger

	mu     sync.Mutex               // Guards signed, and the ledger's files.
	signed map[types.Address]uint64 // The highest total that may have been signed for each payee.
}

// OpenPayer returns a Payer that records its totals in dir. It fails if another Payer uses that directory.
func OpenPayer(dir string, c Contract, account Account) (*Payer, error) {
	l, records, err := openLedger(dir, kindSigned, c)
	if err != nil {
		return nil, err
	}
	p := &Payer{contract: c, account: account, ledger: l, signed: map[types.Address]uint64{}}
	for _, r := range records {
		if r.Payer == account.Address() {
			p.signed[r.Payee] = r.TotalGwei
		}
	}
	return p, nil
}

// Close releases the directory.
func (p *Payer) Close() error { return p.ledger.lock.Close() }

// Contract returns the contract for which the Payer signs.
func (p *Payer) Contract() Contract { return p.contract }

// Account returns the account that pays.
func (p *Payer) Account() Account { return p.account }

// Pay returns a voucher for gwei more than the payee reports to have received. A voucher that never arrived therefore
// costs nothing. The error wraps ErrInvalid if the payee reports more than this account has signed.
func (p *Payer) Pay(payee types.Address, has Received, gwei uint64) (*Voucher, error) {
	return p.PayWithin(math.MaxUint64, payee, has, gwei)
}

// PayWithin is like Pay, but the error wraps ErrLimit if the voucher would raise SignedGwei above limitGwei.
func (p *Payer) PayWithin(limitGwei uint64, payee types.Address, has Received, gwei uint64) (*Voucher, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	self, signed := p.account.Address(), p.signed[payee]
	if v := has.Voucher; has.TotalGwei > signed &&
		(v == nil || v.TotalGwei < has.TotalGwei || v.Check(p.contract, self, payee) != nil) {
		return nil, fmt.Errorf("%w: %s reports a total of %d gwei without a voucher for it, and only %d were signed",
			ErrInvalid, payee, has.TotalGwei, signed)
	}
	if gwei > MaxGwei-min(has.TotalGwei, MaxGwei) {
		return nil, fmt.Errorf("%w: its total would exceed %d gwei", ErrInvalid, uint64(MaxGwei))
	}
	v := &Voucher{Payee: payee, TotalGwei: has.TotalGwei + gwei}
	if v.TotalGwei > signed {
		if sum := p.sum() - signed + v.TotalGwei; sum > limitGwei {
			return nil, fmt.Errorf("%w: the payments would total %d of %d gwei", ErrLimit, sum, limitGwei)
		}
		record := Record{Contract: p.contract, Payer: self, Payee: payee, Received: Received{TotalGwei: v.TotalGwei}}
		if err := p.ledger.write(record); err != nil {
			return nil, err
		}
		p.signed[payee] = v.TotalGwei
	}
	var err error
	if v.Signature, err = p.account.Sign(v.digest(p.contract)); err != nil {
		return nil, fmt.Errorf("sign a voucher: %w", err)
	}
	return v, nil
}

// SignedGwei returns the sum of the highest totals that were signed for all payees.
func (p *Payer) SignedGwei() (sum uint64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.sum()
}

// sum implements SignedGwei. The caller must hold mu.
func (p *Payer) sum() (sum uint64) {
	for _, total := range p.signed {
		sum += total
	}
	return sum
}
