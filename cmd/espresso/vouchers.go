package main

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/ethclient"
	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/internal/app/fees"
	"github.com/espresso-avs/espresso/internal/app/txplan"
)

const vouchersHelp = `Submitters pay builders, and builders pay operators, with vouchers. A voucher is a signed
running total of what a payer owes a payee. The payee redeems it from the payer's deposit on Ethereum. It is unsecured
until then, because the payer can empty that deposit without notice. See docs/markets/builders.md.

Without --broadcast, a command only simulates its transactions and prints the gas. For a multisig, use --calldata or
--safe-file with --account ADDRESS.`

func vouchersCommand() *cli.Command {
	dir := func(required bool) cli.Flag {
		return &cli.PathFlag{Name: "dir", Required: required,
			Usage: "`DIR` with received vouchers: vouchers in an operator's data_dir, or a builder's bids.voucher_dir"}
	}
	sending := func(name, usage string, act func(*cli.Context, *voucherSession) error, flags ...cli.Flag) *cli.Command {
		return &cli.Command{Name: name, Usage: usage, Action: withVouchers(act),
			Flags: append(append(voucherFlags(), flags...), planFlags()...)}
	}
	return &cli.Command{
		Name: "vouchers", Usage: "Manage the deposit that pays data fees, and redeem the fees you have earned",
		Description: vouchersHelp,
		Subcommands: []*cli.Command{
			{Name: "show", Usage: "Show an account's deposit, and the vouchers in a directory",
				Flags: append(voucherFlags(), dir(false)), Action: withVouchers(showVouchers)},
			sending("deposit", "Deposit ETH to pay your vouchers, and cancel a withdrawal", depositForVouchers,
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
	*fees.Vouchers
	chain   *ethclient.Client
	address common.Address
}

func withVouchers(act func(*cli.Context, *voucherSession) error) cli.ActionFunc {
	return withExitCode(func(c *cli.Context) error {
		e, err := openEnrolment(c)
		if err != nil {
			return err
		}
		defer e.client.Close()
		contract, err := fees.OpenVouchers(e.client, e.cfg.Deployment)
		if err != nil {
			return err
		}
		return act(c, &voucherSession{contract, e.client, e.cfg.Deployment.Vouchers})
	})
}

func (s *voucherSession) run(c *cli.Context, r txplan.Request) error {
	return runCall(c, s.chain, s.address.Hex(), func(*flagReader, common.Address) txplan.Request { return r })
}

func depositForVouchers(c *cli.Context, s *voucherSession) error {
	wei, err := ethers(c, "amount")
	if err != nil {
		return err
	}
	return s.run(c, s.Deposit(wei))
}

func leaveVouchers(c *cli.Context, s *voucherSession) error    { return s.run(c, s.Leave()) }
func withdrawVouchers(c *cli.Context, s *voucherSession) error { return s.run(c, s.Withdraw()) }

// voucherStatus is the JSON output of `vouchers show`.
type voucherStatus struct {
	Deposit  *fees.VoucherDeposit   `json:"deposit"` // It is null if only --dir is given.
	Received []fees.ReceivedVoucher `json:"received"`
}

func showVouchers(c *cli.Context, s *voucherSession) (err error) {
	out, dir := voucherStatus{Received: []fees.ReceivedVoucher{}}, c.Path("dir")
	var text strings.Builder
	if dir == "" || c.IsSet("account") || c.IsSet("ecdsa-keystore") || c.IsSet("kms-key") {
		w, err := openWallet(c, false)
		if err != nil {
			return err
		}
		if out.Deposit, err = s.DepositOf(c.Context, w.Address); err != nil {
			return err
		}
		fmt.Fprintln(&text, out.Deposit)
	}
	if dir != "" {
		if out.Received, err = s.Received(c.Context, dir); err != nil {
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

// redemptions is the JSON output of `vouchers redeem`.
type redemptions struct {
	Sent     bool               `json:"sent"`
	Vouchers []*fees.Redemption `json:"vouchers"`
}

func redeemVouchers(c *cli.Context, s *voucherSession) error {
	least, err := ethers(c, "min")
	if err != nil {
		return err
	}
	on, err := openAccountOn(c, s.chain, s.address.Hex())
	if err != nil {
		return err
	}
	out := redemptions{Sent: broadcast(c)}
	if out.Vouchers, err = s.Redeem(c.Context, on, c.Path("dir"), least); err != nil {
		return err
	}
	r := txplan.Report{Chain: s.chain, From: on.Address, JSON: out, Nothing: "There is nothing to redeem."}
	for _, v := range out.Vouchers {
		r.Steps = append(r.Steps, v.Call.Step())
		r.Done += fmt.Sprintf("%s ETH from %s to %s, gas %d\n", v.Payable, v.Payer, v.Payee, v.Call.Gas)
	}
	return reportPlan(c, r)
}
