package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/big"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/avs/market"
	"github.com/espresso-avs/espresso/avs/revert"
	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/app/txplan"
)

const marketHelp = `These commands are deprecated. Use "espresso builder escrow" for builders' deposits and fees, and
"espresso marketplace" instead of the auction for ordering rights.

Without --broadcast, a command only simulates its transaction and prints the gas. With --json, it also
prints the calldata.`

func marketCommand() *cli.Command {
	amount := &cli.StringFlag{Name: "amount", Required: true, Usage: "Amount in `ETH`, such as 0.5"}
	ns := &cli.Uint64Flag{Name: "namespace", Required: true, Usage: "Namespace `ID` of the rollup"}
	seller := &cli.StringFlag{Name: "seller", Required: true,
		Usage: "`ADDRESS` of the seller of the ordering right, as set in the rollup's genesis"}
	tenure := &cli.Uint64Flag{Name: "tenure", Required: true,
		Usage: "Number of the auction period; 'espresso market show' prints the current one"}
	command := func(name, usage string, act func(*cli.Context, *marketCall) (*gethtypes.Transaction, error),
		flags ...cli.Flag) *cli.Command {
		return &cli.Command{Name: name, Usage: usage, Flags: append(append(marketFlags(), flags...), dryRunFlag(),
			broadcastFlag()),
			Action: withExitCode(func(c *cli.Context) error { return runMarketCall(c, act) })}
	}
	return &cli.Command{
		Name: "market", Usage: "Manage builder deposits and fees, and ordering auctions",
		Description: marketHelp,
		Subcommands: []*cli.Command{
			{Name: "show", Usage: "Show an account's balances and the current auction period",
				Action: withExitCode(showMarket),
				Flags:  marketFlags()},
			command("deposit", "Deposit ETH to back a builder's offers", deposit, amount,
				&cli.StringFlag{Name: "builder",
					Usage: "`ADDRESS` of the builder (default: the sending account)"},
				&cli.BoolFlag{Name: "despite-old-balance", Usage: "Deposit for the sending account although it has " +
					"a balance in a replaced escrow, which can then take fees from that balance a second time"}),
			command("leave", "Queue a withdrawal from a builder's deposit", leaveEscrow, amount),
			command("withdraw", "Complete a queued withdrawal after its delay", withdrawEscrow),
			command("settle", "Pay the fee of a finalized block to its proposer; anyone can run this", settleFee,
				&cli.StringSliceFlag{Name: "url", Required: true, Usage: "`URL` of an operator's API; can be repeated"},
				&cli.Uint64Flag{Name: "height", Required: true, Usage: "`HEIGHT` of the block"}),
			command("collect", "Collect the fees that an operator has earned", collectFees),
			command("sell", "Offer the right to order a namespace, or change the terms", sellRight, ns,
				&cli.StringFlag{Name: "reserve", Value: "0", Usage: "Minimum bid for the right to order the rollup's " +
					"transactions for one period, in `ETH`"},
				&cli.StringFlag{Name: "payee", Usage: "`ADDRESS` that receives the winning bids; the zero address " +
					"stops the auctions " +
					"(default: the sending account)"}),
			command("bid", "Bid for a future auction period", bidForRight, seller, ns, tenure, amount),
			command("collect-sale", "Pay the winning bid of a started period to the rollup; anyone can run this",
				collectSale, seller, ns, tenure),
			command("refund", "Withdraw losing bids, and payments that your payee rejected", refundBid),
		},
	}
}

// marketCall holds the contract bindings with which a market command encodes its transaction.
type marketCall struct {
	*operatorSession
	opts   *bind.TransactOpts // These options only encode the call, and do not send it.
	escrow *bindings.BuilderEscrow
	market *bindings.SequencingMarket
}

// runMarketCall simulates the transaction that act encodes, and sends it if --broadcast is given.
func runMarketCall(c *cli.Context, act func(*cli.Context, *marketCall) (*gethtypes.Transaction, error)) error {
	t, err := newMarketCall(c)
	if err != nil {
		return err
	}
	defer t.client.Close()
	w, err := openWallet(c, broadcast(c))
	if err != nil {
		return err
	}
	on, err := newPayer(c, t.client, w, fmt.Sprint(t.cfg.Deployment.Escrow, t.cfg.Deployment.Market))
	if err != nil {
		return err
	}
	return sendCall(c, on, func(opts *bind.TransactOpts) (*gethtypes.Transaction, error) {
		t.opts = opts
		return act(c, t)
	})
}

// sendCall simulates one contract call, sends it if --broadcast is given, and prints the result.
func sendCall(c *cli.Context, on txplan.Account, encode txplan.Encoder) error {
	call, err := on.Plan(c.Context, "call", encode)
	if err != nil {
		return err
	}
	out := marketResult{Sent: broadcast(c), To: call.To, Value: call.Value, Data: call.Data, Gas: call.Gas}
	text := fmt.Sprintf("to %s with %s ETH, gas %d (simulated)\nNothing was sent. Add --broadcast to do it.\n", out.To,
		enroll.FormatUnits(call.Value.ToInt(), 18), out.Gas)
	if out.Sent {
		receipt, err := on.Send(c.Context, call, func(tx *gethtypes.Transaction) { note(c, "sent %s …\n", tx.Hash()) })
		if err != nil {
			return err
		}
		out.Tx, out.Block, out.Gas = &receipt.TxHash, receipt.BlockNumber.Uint64(), receipt.GasUsed
		text = fmt.Sprintf("done in block %d with %d gas\n", out.Block, out.Gas)
	}
	if c.Bool("json") {
		return printJSON(c.App.Writer, out)
	}
	_, err = io.WriteString(c.App.Writer, text)
	return err
}

func newMarketCall(c *cli.Context) (*marketCall, error) {
	e, err := openEnrolment(c)
	if err != nil {
		return nil, err
	}
	t := &marketCall{operatorSession: e}
	d := e.cfg.Deployment
	if d.Escrow == (common.Address{}) || d.Market == (common.Address{}) {
		e.client.Close()
		return nil, errors.New("this network has no market: the deployment file lacks builder_escrow or " +
			"sequencing_market")
	}
	if t.escrow, err = bindings.NewBuilderEscrow(d.Escrow, e.client); err == nil {
		t.market, err = bindings.NewSequencingMarket(d.Market, e.client)
	}
	if err != nil {
		e.client.Close()
	}
	return t, err
}

// marketResult is the JSON output of the market commands that send a transaction.
type marketResult struct {
	Sent  bool           `json:"sent"`
	To    common.Address `json:"to"`
	Value *hexutil.Big   `json:"value"`
	Data  hexutil.Bytes  `json:"data"`
	Gas   uint64         `json:"gas"`
	Tx    *common.Hash   `json:"tx,omitempty"`
	Block uint64         `json:"block,omitempty"`
}

func ethers(c *cli.Context, flag string) (*big.Int, error) {
	wei, err := enroll.ParseUnits(c.String(flag), 18)
	if err != nil {
		return nil, fmt.Errorf("--%s: %w", flag, err)
	}
	return wei, nil
}

func addressFlag(c *cli.Context, flag string, otherwise common.Address) (common.Address, error) {
	text := c.String(flag)
	if text == "" {
		return otherwise, nil
	}
	if !common.IsHexAddress(text) {
		return common.Address{}, fmt.Errorf("--%s %q is not a valid address", flag, text)
	}
	return common.HexToAddress(text), nil
}

func deposit(c *cli.Context, t *marketCall) (_ *gethtypes.Transaction, err error) {
	if t.opts.Value, err = ethers(c, "amount"); err != nil {
		return nil, err
	}
	builder, err := addressFlag(c, "builder", t.opts.From)
	if err != nil {
		return nil, err
	}
	if !c.Bool("despite-old-balance") {
		return t.escrow.Deposit(t.opts, builder)
	}
	if builder != t.opts.From {
		return nil, errors.New("--despite-old-balance only works from the builder's own account; remove --builder")
	}
	escrow, err := bindings.NewSuccessorEscrow(t.cfg.Deployment.Escrow, t.client)
	if err != nil {
		return nil, err
	}
	if _, err := escrow.PREDECESSOR(&bind.CallOpts{Context: c.Context}); err != nil {
		return nil, fmt.Errorf("read which escrow this one has replaced (if it is the network's first escrow, remove "+
			"--despite-old-balance): %w", err)
	}
	return escrow.ForceDeposit(t.opts)
}

func leaveEscrow(c *cli.Context, t *marketCall) (*gethtypes.Transaction, error) {
	wei, err := ethers(c, "amount")
	if err != nil {
		return nil, err
	}
	return t.escrow.Leave(t.opts, wei)
}

func withdrawEscrow(_ *cli.Context, t *marketCall) (*gethtypes.Transaction, error) {
	return t.escrow.Withdraw(t.opts, t.opts.From)
}

func settleFee(c *cli.Context, t *marketCall) (*gethtypes.Transaction, error) {
	nodes, err := client.New(c.StringSlice("url"))
	if err != nil {
		return nil, err
	}
	return market.Settle(c.Context, t.opts, t.client, t.cfg.Deployment, nodes, types.Height(c.Uint64("height")))
}

func collectFees(_ *cli.Context, t *marketCall) (*gethtypes.Transaction, error) {
	return t.escrow.Collect(t.opts, t.opts.From)
}

func sellRight(c *cli.Context, t *marketCall) (*gethtypes.Transaction, error) {
	reserve, err := ethers(c, "reserve")
	if err != nil {
		return nil, err
	}
	payee, err := addressFlag(c, "payee", t.opts.From)
	if err != nil {
		return nil, err
	}
	return t.market.Offer(t.opts, c.Uint64("namespace"), payee, reserve)
}

func bidForRight(c *cli.Context, t *marketCall) (_ *gethtypes.Transaction, err error) {
	if t.opts.Value, err = ethers(c, "amount"); err != nil {
		return nil, err
	}
	seller, err := addressFlag(c, "seller", common.Address{})
	if err != nil {
		return nil, err
	}
	return t.market.Bid(t.opts, seller, c.Uint64("namespace"), c.Uint64("tenure"))
}

func collectSale(c *cli.Context, t *marketCall) (*gethtypes.Transaction, error) {
	seller, err := addressFlag(c, "seller", common.Address{})
	if err != nil {
		return nil, err
	}
	return t.market.Collect(t.opts, seller, c.Uint64("namespace"), c.Uint64("tenure"))
}

func refundBid(_ *cli.Context, t *marketCall) (*gethtypes.Transaction, error) {
	return t.market.Withdraw(t.opts, t.opts.From)
}

// marketStatus is the JSON output of `market show`.
type marketStatus struct {
	Account      common.Address `json:"account"`
	Deposit      string         `json:"deposit_eth"`   // The builder's deposit.
	Available    string         `json:"available_eth"` // The part of the deposit that can back new offers.
	Earned       string         `json:"earned_eth"`    // The operator's uncollected fees.
	Refunds      string         `json:"refunds_eth"`   // Losing bids that can be withdrawn.
	Period       uint64         `json:"tenure"`        // The current period of the auction for ordering rights.
	PeriodBlocks uint64         `json:"tenure_blocks"`
}

func showMarket(c *cli.Context) error {
	t, err := newMarketCall(c)
	if err != nil {
		return err
	}
	defer t.client.Close()
	at, err := addressFlag(c, "account", common.Address{})
	if err != nil {
		return err
	}
	if at == (common.Address{}) {
		w, err := openWallet(c, false)
		if err != nil {
			return err
		}
		at = w.Address
	}
	s, err := t.status(c.Context, at)
	if err != nil {
		return revert.Explain(err)
	}
	if c.Bool("json") {
		return printJSON(c.App.Writer, s)
	}
	_, err = fmt.Fprintf(c.App.Writer,
		"account %s\n  builder deposit  %s ETH (%s available for new offers)\n  fees earned      %s ETH\n  refunds   "+
			"       %s ETH\nauction period %d, %d L1 blocks each\n",
		s.Account, s.Deposit, s.Available, s.Earned, s.Refunds, s.Period, s.PeriodBlocks)
	return err
}

func (m *marketCall) status(ctx context.Context, at common.Address) (*marketStatus, error) {
	opts := &bind.CallOpts{Context: ctx}
	s := &marketStatus{Account: at}
	account, err := m.escrow.Accounts(opts, at)
	if err != nil {
		return nil, err
	}
	s.Deposit = enroll.FormatUnits(account.Balance, 18)
	for _, one := range []struct {
		read func(*bind.CallOpts, common.Address) (*big.Int, error)
		to   *string
	}{{m.escrow.Available, &s.Available}, {m.escrow.Earned, &s.Earned}, {m.market.Refunds, &s.Refunds}} {
		wei, err := one.read(opts, at)
		if err != nil {
			return nil, err
		}
		*one.to = enroll.FormatUnits(wei, 18)
	}
	if s.Period, err = m.market.Current(opts); err != nil {
		return nil, err
	}
	s.PeriodBlocks, err = m.market.TENURE(opts)
	return s, err
}

// marketFlags returns the flags of every market command. --strategy has no effect here, so the help omits it. It is
// still accepted, because earlier releases accepted it.
func marketFlags() []cli.Flag {
	flags := chainFlags()
	for _, flag := range flags {
		if f, ok := flag.(*cli.StringFlag); ok && f.Name == "strategy" {
			f.Hidden = true
		}
	}
	return flags
}
