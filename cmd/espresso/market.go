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
)

const marketHelp = `Two things are sold around the sequencer, both on Ethereum (docs/market.md):

  payloads: builders offer leaders a fee for theirs, and a deposit covers it
      deposit  leave  withdraw  settle  collect
  the right to order a rollup's namespace for some L1 blocks, to the highest bidder
      sell  bid  collect-sale  refund

Every command is a dry run unless --broadcast is given: it is simulated, and its gas and calldata
are shown.`

func marketCommand() *cli.Command {
	amount := &cli.StringFlag{Name: "amount", Required: true, Usage: "ETH, e.g. 0.5"}
	ns := &cli.Uint64Flag{Name: "namespace", Required: true, Usage: "the rollup's id"}
	seller := &cli.StringFlag{Name: "seller", Required: true,
		Usage: "who sells the right, as the rollup's genesis names it"}
	tenure := &cli.Uint64Flag{Name: "tenure", Required: true,
		Usage: "number of the auction period; `espresso market show` tells the current one"}
	command := func(name, usage string, act func(*cli.Context, *marketCall) (*gethtypes.Transaction, error),
		flags ...cli.Flag) *cli.Command {
		return &cli.Command{Name: name, Usage: usage, Flags: append(append(chainFlags(), flags...), dryRunFlag(),
			broadcastFlag()),
			Action: refusing(func(c *cli.Context) error { return runMarketCall(c, act) })}
	}
	return &cli.Command{
		Name: "market", Usage: "builders' deposits and fees, and the right to order a namespace",
		Description: marketHelp,
		Subcommands: []*cli.Command{
			{Name: "show", Usage: "an account's money, and the current auction period", Action: refusing(showMarket),
				Flags: chainFlags()},
			command("deposit", "cover a builder's offers", deposit, amount, &cli.StringFlag{Name: "builder",
				Usage: "account to cover (default: the own one)"}),
			command("leave", "announce a withdrawal of a builder's deposit", leaveEscrow, amount),
			command("withdraw", "take what was announced and waited long enough", withdrawEscrow),
			command("settle", "bring the fee of a final block to its proposer; anyone may", settleFee,
				&cli.StringSliceFlag{Name: "url", Required: true, Usage: "API of an operator"},
				&cli.Uint64Flag{Name: "height", Required: true, Usage: "of the block"}),
			command("collect", "take the fees that an operator earned", collectFees),
			command("sell", "sell the right to order a namespace, or change the terms", sellRight, ns,
				&cli.StringFlag{Name: "reserve", Value: "0", Usage: "least price of an auction period in ETH"},
				&cli.StringFlag{Name: "payee", Usage: "who is paid (default: the own account); 0x0…0 ends the sale"}),
			command("bid", "bid for an auction period that has not begun", bidForRight, seller, ns, tenure, amount),
			command("collect-sale", "pay an auction period that has begun to the rollup; anyone may", collectSale,
				seller, ns,
				tenure),
			command("refund", "take back what was outbid, and prices that your payee did not take", refundBid),
		},
	}
}

// marketCall is one transaction in the making.
type marketCall struct {
	*enrolment
	opts   *bind.TransactOpts // only encodes the call
	escrow *bindings.BuilderEscrow
	market *bindings.SequencingMarket
}

// runMarketCall simulates or sends the one transaction that act makes.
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
	call, err := on.plan(c.Context, "call", func(opts *bind.TransactOpts) (*gethtypes.Transaction, error) {
		t.opts = opts
		return act(c, t)
	})
	if err != nil {
		return err
	}
	out := marketResult{Sent: broadcast(c), To: call.To, Value: call.Value, Data: call.Data, Gas: call.Gas}
	text := fmt.Sprintf("to %s with %s ETH, gas %d (simulated)\nNothing was sent. Add --broadcast to do it.\n", out.To,
		enroll.FormatUnits(call.Value.ToInt(), 18), out.Gas)
	if out.Sent {
		receipt, err := on.send(c.Context, call, func(tx *gethtypes.Transaction) { note(c, "sent %s …\n", tx.Hash()) })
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
	t := &marketCall{enrolment: e}
	d := e.cfg.Deployment
	if d.Escrow == (common.Address{}) || d.Market == (common.Address{}) {
		e.client.Close()
		return nil, errors.New("the deployment file has no builder_escrow or sequencing_market: this chain has no " +
			"market")
	}
	if t.escrow, err = bindings.NewBuilderEscrow(d.Escrow, e.client); err == nil {
		t.market, err = bindings.NewSequencingMarket(d.Market, e.client)
	}
	if err != nil {
		e.client.Close()
	}
	return t, err
}

// marketResult is what these commands print.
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
		return common.Address{}, fmt.Errorf("--%s %q is no address", flag, text)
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
	return t.escrow.Deposit(t.opts, builder)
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

// marketStatus is what show prints.
type marketStatus struct {
	Account      common.Address `json:"account"`
	Deposit      string         `json:"deposit_eth"`   // of a builder
	Available    string         `json:"available_eth"` // for new offers
	Earned       string         `json:"earned_eth"`    // by an operator, not collected yet
	Refunds      string         `json:"refunds_eth"`   // of bids
	Period       uint64         `json:"tenure"`        // the current one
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
		"account %s\n  builder's deposit  %s ETH, of it for new offers %s\n  fees earned        %s ETH\n  outbid     "+
			"        %s ETH\nauction period %d, %d L1 blocks each\n",
		s.Account, s.Deposit, s.Available, s.Earned, s.Refunds, s.Period, s.PeriodBlocks)
	return err
}

func (t *marketCall) status(ctx context.Context, at common.Address) (*marketStatus, error) {
	opts := &bind.CallOpts{Context: ctx}
	s := &marketStatus{Account: at}
	account, err := t.escrow.Accounts(opts, at)
	if err != nil {
		return nil, err
	}
	s.Deposit = enroll.FormatUnits(account.Balance, 18)
	for _, one := range []struct {
		read func(*bind.CallOpts, common.Address) (*big.Int, error)
		to   *string
	}{{t.escrow.Available, &s.Available}, {t.escrow.Earned, &s.Earned}, {t.market.Refunds, &s.Refunds}} {
		wei, err := one.read(opts, at)
		if err != nil {
			return nil, err
		}
		*one.to = enroll.FormatUnits(wei, 18)
	}
	if s.Period, err = t.market.Current(opts); err != nil {
		return nil, err
	}
	s.PeriodBlocks, err = t.market.TENURE(opts)
	return s, err
}
