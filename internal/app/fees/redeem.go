package fees

import (
	"context"
	"fmt"
	"math/big"
	"slices"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	gethtypes "github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/avs/market"
	"github.com/espresso-avs/espresso/client/vouchers"
	"github.com/espresso-avs/espresso/internal/app/txplan"
)

// ReceivedVoucher describes the newest voucher from one payer, in the JSON output of `vouchers show` and `redeem`.
type ReceivedVoucher struct {
	Payer   common.Address `json:"payer"`
	Payee   common.Address `json:"payee"`
	Total   string         `json:"total_eth"`
	Due     string         `json:"due_eth"`     // The part of the total that has not been redeemed.
	Payable string         `json:"payable_eth"` // The part of that which the payer's deposit covers.
	// LeavesAt is the Unix time at which the payer can withdraw its deposit, or 0 if it has not given notice.
	LeavesAt uint64 `json:"leaves_at"`

	voucher *vouchers.Voucher
	payable *big.Int
}

// String describes the voucher for the terminal.
func (v *ReceivedVoucher) String() string {
	text := fmt.Sprintf("from %s to %s: %s ETH in total, %s ETH not redeemed", v.Payer, v.Payee, v.Total, v.Due)
	if v.Payable != v.Due {
		text += fmt.Sprintf(", of which the deposit covers only %s ETH", v.Payable)
	}
	if v.LeavesAt != 0 {
		text += "; the payer can withdraw its deposit at " + unixTime(v.LeavesAt)
	}
	return text
}

// Received returns the vouchers in a directory, with their state in the latest L1 block.
func (s *Vouchers) Received(ctx context.Context, dir string) ([]ReceivedVoucher, error) {
	records, err := vouchers.ReadReceived(dir, market.VoucherContract(s.d))
	if err != nil {
		return nil, err
	}
	list, opts := []ReceivedVoucher{}, &bind.CallOpts{Context: ctx}
	for _, r := range records {
		if r.Voucher == nil {
			continue
		}
		if err := r.Voucher.Check(r.Contract, r.Payer, r.Payee); err != nil {
			return nil, fmt.Errorf("the file of the voucher from %s in %s is damaged: %w", r.Payer, dir, err)
		}
		v := ReceivedVoucher{Payer: common.Address(r.Payer), Payee: common.Address(r.Payee), voucher: r.Voucher}
		deposit, err := s.contract.Deposits(opts, v.Payer)
		if err != nil {
			return nil, fmt.Errorf("read the deposit of %s: %w", v.Payer, err)
		}
		redeemed, err := s.contract.Redeemed(opts, v.Payer, v.Payee)
		if err != nil {
			return nil, fmt.Errorf("read what was redeemed from %s: %w", v.Payer, err)
		}
		total, due := r.Voucher.TotalWei(), new(big.Int)
		if total.Cmp(redeemed) > 0 {
			due.Sub(total, redeemed)
		}
		v.payable, v.LeavesAt = slices.MinFunc([]*big.Int{due, deposit.Balance}, (*big.Int).Cmp), deposit.LeavesAt
		v.Total, v.Due = enroll.FormatUnits(total, 18), enroll.FormatUnits(due, 18)
		v.Payable = enroll.FormatUnits(v.payable, 18)
		list = append(list, v)
	}
	return list, nil
}

// Redemption is one transaction of `vouchers redeem`.
type Redemption struct {
	ReceivedVoucher
	Call txplan.Call  `json:"call"`
	Tx   *common.Hash `json:"tx,omitempty"`
}

// Redeem runs a plan that redeems each voucher in a directory, unless the voucher would pay less than least.
func (s *Vouchers) Redeem(ctx context.Context, on txplan.Account, dir string, least *big.Int) ([]*Redemption, error) {
	plan := func() ([]*Redemption, error) { return s.planRedemptions(ctx, on, dir, least) }
	list, err := txplan.Run(ctx, on, "vouchers", plan, func(list []*Redemption) (calls []*txplan.Call) {
		for _, r := range list {
			r.Call.Text = fmt.Sprintf("redeem %s ETH from %s to %s", r.Payable, r.Payer, r.Payee)
			calls = append(calls, &r.Call)
		}
		return calls
	})
	for _, r := range list {
		if r.Call.Receipt != nil {
			r.Tx = &r.Call.Receipt.TxHash
		}
	}
	return list, err
}

func (s *Vouchers) planRedemptions(ctx context.Context, on txplan.Account, dir string,
	least *big.Int) ([]*Redemption, error) {
	received, err := s.Received(ctx, dir)
	if err != nil {
		return nil, err
	}
	list := []*Redemption{}
	for _, v := range received {
		if v.payable.Sign() == 0 || v.payable.Cmp(least) < 0 {
			if v.Due != "0" {
				on.Notef("skipping the voucher %s", &v)
			}
			continue
		}
		call, err := on.Encode(ctx, func(opts *bind.TransactOpts) (*gethtypes.Transaction, error) {
			return s.contract.Redeem(opts, v.Payee, v.voucher.TotalWei(), v.voucher.Signature[:])
		})
		if err != nil {
			return nil, fmt.Errorf("redeem the voucher from %s: %w", v.Payer, err)
		}
		call.Name = "redeem " + v.Payer.Hex() + " " + v.Payee.Hex()
		list = append(list, &Redemption{ReceivedVoucher: v, Call: call})
	}
	return list, nil
}
