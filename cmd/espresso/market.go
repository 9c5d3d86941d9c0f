package main

import (
	"github.com/urfave/cli/v2"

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
	command := func(name, usage string, act func(marketCall) txplan.Request,
		flags ...cli.Flag) *cli.Command {
		return &cli.Command{Name: name, Usage: usage, Flags: append(append(marketFlags(), flags...), planFlags()...),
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
