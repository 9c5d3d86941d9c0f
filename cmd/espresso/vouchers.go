package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/big"
	"slices"
	"strings"
	"time"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/avs/market"
	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/client/vouchers"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/internal/app/txplan"
)

const vouchersHelp = `Submitters pay builders, and builders pay operators, with vouchers. A voucher is a signed
running total of what a payer owes a payee. The payer's deposit backs it, and the payee redeems it on Ethereum. See
docs/markets/builders.md.

Without --broadcast, a command only simulates its transactions and prints the gas. With --json, it also prints the
calldata.`

func vouchersCommand() *cli.Command {
	dir := func(required bool) cli.Flag {
		return &cli.PathFlag{Name: "dir", Required: required,
			Usage: "`DIR` with received vouchers: vouchers in an operator's data_dir, or a builder's bids.voucher_dir"}
	}
	sending := func(name, usage string, act func(*cli.Context, *voucherSession) error, flags ...cli.Flag) *cli.Command {
		return &cli.Command{Name: name, Usage: usage, Action: withVouchers(act),
			Flags: append(append(voucherFlags(), flags...), dryRunFlag(), broadcastFlag())}
	}
	return &cli.Command{
		Name: "vouchers", Usage: "Manage the deposit that pays data fees, and redeem the fees you have earned",
		Description: vouchersHelp,
		Subcommands: []*cli.Command{
			{Name: "show", Usage: "Show an account's deposit, and the vouchers in a directory",
				Flags: append(voucherFlags(), dir(false)), Action: withVouchers(showVouchers)},
			sending("deposit", "Deposit ETH to back your vouchers, and cancel a withdrawal", depositForVouchers,
				&cli.StringFlag{Name: "amount", Required: true, Usage: "Amount in `ETH`, such as 0.5"}),
			sending("redeem", "Pay received vouchers out to their payees; any account can send this", redeemVouchers,
				dir(true), &cli.StringFlag{Name: "min", Value: "0",
					Usage: "Skip vouchers that would pay less than this amount in `ETH`, to save gas"}),
			sending("leave", "Give notice to withdraw your deposit; payees then reject your vouchers", leaveVouchers),
			sending("withdraw", "Withdraw your deposit after the notice period", withdrawVouchers),
		},
	}
}

// voucherFlags returns the flags for the chain and the account. Vouchers do not involve EigenLayer strategies.
func voucherFlags() []cli.Flag {
	return slices.DeleteFunc(chainFlags(), func(f cli.Flag) bool { return f.Names()[0] == "strategy" })
}

// voucherSession is a command's connection to the Vouchers contract.
type voucherSession struct {
	*operatorSession
	contract *bindings.Vouchers
}

var errNoVouchers = errors.New("this network has no Vouchers contract: the deployment file lacks the key vouchers")

func withVouchers(act func(*cli.Context, *voucherSession) error) cli.ActionFunc {
	return withExitCode(func(c *cli.Context) error {
		e, err := openEnrolment(c)
		if err != nil {
			return err
		}
		defer e.client.Close()
		if e.cfg.Deployment.Vouchers == (common.Address{}) {
			return errNoVouchers
		}
		contract, err := bindings.NewVouchers(e.cfg.Deployment.Vouchers, e.client)
		if err != nil {
			return err
		}
		return act(c, &voucherSession{e, contract})
	})
}

func (s *voucherSession) account(c *cli.Context) (txplan.Account, error) {
	w, err := openWallet(c, broadcast(c))
	if err != nil {
		return txplan.Account{}, err
	}
	return newPayer(c, s.client, w, s.cfg.Deployment.Vouchers.Hex())
}

func (s *voucherSession) send(c *cli.Context, encode txplan.Encoder) error {
	on, err := s.account(c)
	if err != nil {
		return err
	}
	return sendCall(c, on, encode)
}

func depositForVouchers(c *cli.Context, s *voucherSession) error {
	wei, err := ethers(c, "amount")
	if err != nil {
		return err
	}
	return s.send(c, func(opts *bind.TransactOpts) (*gethtypes.Transaction, error) {
		opts.Value = wei
		return s.contract.Deposit(opts)
	})
}

func leaveVouchers(c *cli.Context, s *voucherSession) error { return s.send(c, s.contract.GiveNotice) }

func withdrawVouchers(c *cli.Context, s *voucherSession) error {
	return s.send(c, func(opts *bind.TransactOpts) (*gethtypes.Transaction, error) {
		return s.contract.Withdraw(opts, opts.From)
	})
}

// receivedVoucher describes the newest voucher from one payer, in the JSON output of `vouchers show` and `redeem`.
type receivedVoucher struct {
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

func (v *receivedVoucher) String() string {
	text := fmt.Sprintf("from %s to %s: %s ETH in total, %s ETH not redeemed", v.Payer, v.Payee, v.Total, v.Due)
	if v.Payable != v.Due {
		text += fmt.Sprintf(", of which the deposit covers only %s ETH", v.Payable)
	}
	if v.LeavesAt != 0 {
		text += "; the payer can withdraw its deposit at " + unixTime(v.LeavesAt)
	}
	return text
}

func unixTime(seconds uint64) string { return time.Unix(int64(seconds), 0).UTC().Format(time.RFC3339) }

// received returns the vouchers in a directory, with their state in the latest L1 block.
func (s *voucherSession) received(ctx context.Context, dir string) ([]receivedVoucher, error) {
	records, err := vouchers.ReadReceived(dir, market.VoucherContract(s.cfg.Deployment))
	if err != nil {
		return nil, err
	}
	list, opts := []receivedVoucher{}, &bind.CallOpts{Context: ctx}
	for _, r := range records {
		if r.Voucher == nil {
			continue
		}
		if err := r.Voucher.Check(r.Contract, r.Payer, r.Payee); err != nil {
			return nil, fmt.Errorf("the file of the voucher from %s in %s is damaged: %w", r.Payer, dir, err)
		}
		v := receivedVoucher{Payer: common.Address(r.Payer), Payee: common.Address(r.Payee), voucher: r.Voucher}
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

// voucherDeposit is an account's deposit, in the JSON output of `vouchers show`.
type voucherDeposit struct {
	Account  common.Address `json:"account"`
	Balance  string         `json:"balance_eth"`
	LeavesAt uint64         `json:"leaves_at"` // The Unix time at which it can be withdrawn, or 0 without notice.
}

// voucherStatus is the JSON output of `vouchers show`.
type voucherStatus struct {
	Deposit  *voucherDeposit   `json:"deposit"` // It is null if only --dir is given.
	Received []receivedVoucher `json:"received"`
}

func showVouchers(c *cli.Context, s *voucherSession) (err error) {
	out, dir := voucherStatus{Received: []receivedVoucher{}}, c.Path("dir")
	var text strings.Builder
	if dir == "" || c.IsSet("account") || c.IsSet("ecdsa-keystore") || c.IsSet("kms-key") {
		w, err := openWallet(c, false)
		if err != nil {
			return err
		}
		d, err := s.contract.Deposits(&bind.CallOpts{Context: c.Context}, w.Address)
		if err != nil {
			return fmt.Errorf("read the deposit of %s: %w", w.Address, err)
		}
		out.Deposit = &voucherDeposit{w.Address, enroll.FormatUnits(d.Balance, 18), d.LeavesAt}
		fmt.Fprintf(&text, "%s has a deposit of %s ETH\n", w.Address, out.Deposit.Balance)
		if d.LeavesAt != 0 {
			fmt.Fprintf(&text, "It has given notice, and can withdraw the deposit at %s.\n", unixTime(d.LeavesAt))
		}
	}
	if dir != "" {
		if out.Received, err = s.received(c.Context, dir); err != nil {
			return err
		}
		fmt.Fprintf(&text, "vouchers in %s: %d\n", dir, len(out.Received))
		for i := range out.Received {
			fmt.Fprintf(&text, "  %s\n", &out.Received[i])
		}
	}
	if c.Bool("json") {
		return printJSON(c.App.Writer, out)
	}
	_, err = io.WriteString(c.App.Writer, text.String())
	return err
}

// redemption is one transaction of `vouchers redeem`.
type redemption struct {
	receivedVoucher
	Call txplan.Call  `json:"call"`
	Tx   *common.Hash `json:"tx,omitempty"`
}

// redemptions is the JSON output of `vouchers redeem`.
type redemptions struct {
	Sent     bool         `json:"sent"`
	Vouchers []redemption `json:"vouchers"`
}

// planRedemptions simulates a call for each voucher in --dir that pays at least --min.
func (s *voucherSession) planRedemptions(c *cli.Context, on txplan.Account) ([]redemption, error) {
	least, err := ethers(c, "min")
	if err != nil {
		return nil, err
	}
	received, err := s.received(c.Context, c.Path("dir"))
	if err != nil {
		return nil, err
	}
	list := []redemption{}
	for _, v := range received {
		if v.payable.Sign() == 0 || v.payable.Cmp(least) < 0 {
			if v.Due != "0" {
				note(c, "skipping the voucher %s\n", &v)
			}
			continue
		}
		call, err := on.Simulate(c.Context, func(opts *bind.TransactOpts) (*gethtypes.Transaction, error) {
			return s.contract.Redeem(opts, v.Payee, v.voucher.TotalWei(), v.voucher.Signature[:])
		})
		if err != nil {
			return nil, fmt.Errorf("redeem the voucher from %s: %w", v.Payer, err)
		}
		call.Name = "redeem " + v.Payer.Hex() + " " + v.Payee.Hex()
		list = append(list, redemption{receivedVoucher: v, Call: call})
	}
	return list, nil
}

func redeemVouchers(c *cli.Context, s *voucherSession) error {
	on, err := s.account(c)
	if err != nil {
		return err
	}
	out := redemptions{Sent: broadcast(c)}
	if out.Vouchers, err = poster.Plan(c.Context, on.Sender, "vouchers", func() ([]redemption, error) {
		return s.planRedemptions(c, on)
	}); err != nil {
		return err
	}
	var text strings.Builder
	for i := range out.Vouchers {
		r := &out.Vouchers[i]
		if out.Sent {
			receipt, err := on.Send(c.Context, r.Call,
				func(tx *gethtypes.Transaction) { note(c, "sent %s …\n", tx.Hash()) })
			if err != nil {
				return fmt.Errorf("redeem the voucher from %s: %w", r.Payer, err)
			}
			r.Tx, r.Call.Gas = &receipt.TxHash, receipt.GasUsed
		}
		fmt.Fprintf(&text, "%s ETH from %s to %s, gas %d\n", r.Payable, r.Payer, r.Payee, r.Call.Gas)
	}
	switch {
	case c.Bool("json"):
		return printJSON(c.App.Writer, out)
	case len(out.Vouchers) == 0:
		text.WriteString("There is nothing to redeem.\n")
	case !out.Sent:
		text.WriteString("Nothing was sent. Add --broadcast to do it.\n")
	}
	_, err = io.WriteString(c.App.Writer, text.String())
	return err
}
