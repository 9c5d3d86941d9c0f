package main

import (
	"errors"
	"fmt"

	"github.com/ethereum/go-ethereum/common"
	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/avs/revert"
	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/app/fees"
	"github.com/espresso-avs/espresso/internal/app/txplan"
)

// marketCall reads the flags of a command that calls the builders' escrow or the auction.
type marketCall struct {
	*flagReader
	market *fees.Market
	from   common.Address // The sending account.
}

// runMarketCall runs the call that read returns.
func runMarketCall(c *cli.Context, read func(marketCall) txplan.Request) error {
	e, err := openEnrolment(c)
	if err != nil {
		return err
	}
	defer e.client.Close()
	d := e.cfg.Deployment
	market, err := fees.OpenMarket(e.client, d)
	if err != nil {
		return err
	}
	request := func(f *flagReader, from common.Address) txplan.Request { return read(marketCall{f, market, from}) }
	return runCall(c, e.client, fmt.Sprint(d.Escrow, d.Market), request)
}

func deposit(m marketCall) txplan.Request {
	builder, wei := m.addressOr("builder", m.from), m.ether("amount")
	if !m.c.Bool("despite-old-balance") {
		return m.market.Deposit(builder, wei)
	}
	if builder != m.from {
		m.check(errors.New("--despite-old-balance only works from the builder's own account; remove --builder"))
	}
	return m.market.ForceDeposit(wei)
}

func settleFee(m marketCall) txplan.Request {
	nodes, err := client.New(m.c.StringSlice("url"))
	m.check(err)
	return m.market.Settle(nodes, types.Height(m.c.Uint64("height")))
}

func sellRight(m marketCall) txplan.Request {
	return m.market.Sell(m.c.Uint64("namespace"), m.addressOr("payee", m.from), m.ether("reserve"))
}

func leaveEscrow(m marketCall) txplan.Request    { return m.market.Leave(m.ether("amount")) }
func withdrawEscrow(m marketCall) txplan.Request { return m.market.Withdraw() }
func collectFees(m marketCall) txplan.Request    { return m.market.Collect() }
func bidForRight(m marketCall) txplan.Request    { return m.market.Bid(m.lot(), m.ether("amount")) }
func collectSale(m marketCall) txplan.Request    { return m.market.CollectSale(m.lot()) }
func refundBid(m marketCall) txplan.Request      { return m.market.Refund() }

func (m marketCall) lot() fees.Lot {
	return fees.Lot{Seller: m.address("seller"), Namespace: m.c.Uint64("namespace"), Period: m.c.Uint64("tenure")}
}

func showMarket(c *cli.Context) error {
	e, err := openEnrolment(c)
	if err != nil {
		return err
	}
	defer e.client.Close()
	market, err := fees.OpenMarket(e.client, e.cfg.Deployment)
	if err != nil {
		return err
	}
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
	s, err := market.Status(c.Context, at)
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
