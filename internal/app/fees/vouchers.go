package fees

import (
	"context"
	"errors"
	"fmt"
	"math/big"
	"time"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/ethclient"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/internal/app/txplan"
)

// ErrNoVouchers means that the network has no contract for data fees.
var ErrNoVouchers = errors.New("this network has no Vouchers contract: the deployment file lacks the key vouchers")

// Vouchers is a connection to the Vouchers contract.
type Vouchers struct {
	d        *deploy.Deployment
	contract *bindings.Vouchers
}

// OpenVouchers returns the Vouchers contract of a deployment, or ErrNoVouchers.
func OpenVouchers(chain *ethclient.Client, d *deploy.Deployment) (*Vouchers, error) {
	if d.Vouchers == (common.Address{}) {
		return nil, ErrNoVouchers
	}
	contract, err := bindings.NewVouchers(d.Vouchers, chain)
	return &Vouchers{d: d, contract: contract}, err
}

// Deposit adds to the deposit that backs the sender's vouchers, and cancels a notice.
func (s *Vouchers) Deposit(wei *big.Int) txplan.Request {
	text := "add to the deposit for vouchers"
	return txplan.Request{Text: text, Encode: func(opts *bind.TransactOpts) (*gethtypes.Transaction, error) {
		opts.Value = wei
		return s.contract.Deposit(opts)
	}}
}

// Leave gives notice to withdraw the sender's deposit.
func (s *Vouchers) Leave() txplan.Request {
	return txplan.Request{Text: "give notice to withdraw the deposit for vouchers", Encode: s.contract.GiveNotice}
}

// Withdraw pays out the sender's deposit after the notice period.
func (s *Vouchers) Withdraw() txplan.Request {
	text := "withdraw the deposit for vouchers"
	return txplan.Request{Text: text, Encode: func(opts *bind.TransactOpts) (*gethtypes.Transaction, error) {
		return s.contract.Withdraw(opts, opts.From)
	}}
}

// VoucherDeposit is an account's deposit, in the JSON output of `vouchers show`.
type VoucherDeposit struct {
	Account  common.Address `json:"account"`
	Balance  string         `json:"balance_eth"`
	LeavesAt uint64         `json:"leaves_at"` // The Unix time at which it can be withdrawn, or 0 without notice.
}

// String describes the deposit for the terminal.
func (d *VoucherDeposit) String() string {
	text := fmt.Sprintf("%s has a deposit of %s ETH", d.Account, d.Balance)
	if d.LeavesAt != 0 {
		text += fmt.Sprintf("\nIt has given notice, and can withdraw the deposit at %s.", unixTime(d.LeavesAt))
	}
	return text
}

// DepositOf reads an account's deposit.
func (s *Vouchers) DepositOf(ctx context.Context, account common.Address) (*VoucherDeposit, error) {
	d, err := s.contract.Deposits(&bind.CallOpts{Context: ctx}, account)
	if err != nil {
		return nil, fmt.Errorf("read the deposit of %s: %w", account, err)
	}
	return &VoucherDeposit{Account: account, Balance: txplan.Ether(d.Balance), LeavesAt: d.LeavesAt}, nil
}

func unixTime(seconds uint64) string { return time.Unix(int64(seconds), 0).UTC().Format(time.RFC3339) }
