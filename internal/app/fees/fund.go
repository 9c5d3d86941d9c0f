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

	"github.com/espresso-avs/espresso/aggregator"
	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/internal/app/txplan"
)

// Fund is a connection to a checkpoint fund.
type Fund struct {
	contract *bindings.CheckpointFund
	status   aggregator.FundStatus
}

// OpenFund reads the fund at an address. It fails for an address that is not a fund, so that no ETH is sent there.
func OpenFund(ctx context.Context, chain *ethclient.Client, at common.Address) (*Fund, error) {
	contract, err := bindings.NewCheckpointFund(at, chain)
	if err != nil {
		return nil, err
	}
	status, err := aggregator.ReadFund(&bind.CallOpts{Context: ctx}, chain, at)
	return &Fund{contract: contract, status: status}, err
}

// Fill sends ETH to the fund.
func (f *Fund) Fill(wei *big.Int) txplan.Request {
	text := "fill the checkpoint fund"
	return txplan.Request{Text: text, Encode: func(opts *bind.TransactOpts) (*gethtypes.Transaction, error) {
		opts.Value = wei
		return f.contract.Fill(opts)
	}}
}

// Configure changes the fund's terms.
func (f *Fund) Configure(changes Terms) txplan.Request {
	text := "change the terms of the checkpoint fund"
	return txplan.Request{Text: text, Encode: func(opts *bind.TransactOpts) (*gethtypes.Transaction, error) {
		terms := changes.applyTo(f.status.Terms)
		if terms == f.status.Terms {
			return nil, errors.New("the fund already has these terms; pass the ones to change, such as --interval")
		}
		return f.contract.SetTerms(opts, terms)
	}}
}

// Withdraw pays ETH out of the fund.
func (f *Fund) Withdraw(to common.Address, wei *big.Int) txplan.Request {
	text := fmt.Sprintf("withdraw %s ETH from the checkpoint fund to %s", txplan.Ether(wei), to)
	return txplan.Request{Text: text, Encode: func(opts *bind.TransactOpts) (*gethtypes.Transaction, error) {
		if wei.Cmp(f.status.Balance) > 0 {
			return nil, fmt.Errorf("the fund has only %s ETH", txplan.Ether(f.status.Balance))
		}
		return f.contract.Withdraw(opts, to, wei)
	}}
}

// FundStatus is the output of `fund status`. Amounts are decimal strings.
type FundStatus struct {
	LightClient common.Address `json:"light_client"`
	Owner       common.Address `json:"owner"`
	Balance     string         `json:"balance_eth"`
	Interval    uint32         `json:"interval_seconds"`
	ExtraGas    uint32         `json:"extra_gas"`
	MaxGas      uint32         `json:"max_gas"`
	MaxGasPrice string         `json:"max_gas_price_gwei"`
	MaxTip      string         `json:"max_tip_gwei"`
	MaxPayment  string         `json:"max_payment_eth"`
	Due         time.Time      `json:"due"`
}

// Status returns the fund's owner, balance and terms.
func (f *Fund) Status(ctx context.Context) (*FundStatus, error) {
	owner, err := f.contract.Owner(&bind.CallOpts{Context: ctx})
	if err != nil {
		return nil, fmt.Errorf("read the fund's owner: %w", err)
	}
	t := f.status.Terms
	price := new(big.Int).SetUint64(t.MaxGasPrice)
	return &FundStatus{
		LightClient: f.status.LightClient,
		Owner:       owner,
		Balance:     enroll.FormatUnits(f.status.Balance, 18),
		Interval:    t.Interval,
		ExtraGas:    t.ExtraGas,
		MaxGas:      t.MaxGas,
		MaxGasPrice: enroll.FormatUnits(price, 9),
		MaxTip:      enroll.FormatUnits(new(big.Int).SetUint64(t.MaxTip), 9),
		MaxPayment:  enroll.FormatUnits(new(big.Int).Mul(price, big.NewInt(int64(t.MaxGas))), 18),
		Due:         f.status.Due.UTC(),
	}, nil
}
