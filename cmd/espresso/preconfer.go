package main

import (
	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/internal/app/daemon"
)

const preconferRunHelp = `A preconfer buys the right to order rollups' transactions, and responds to wallets within
milliseconds with preconfirmations: signed promises that are backed by its bond on Ethereum.

The service bids up to the configured prices, settles the sales, announces its rounds, and runs a node for each of its
rollups. It spends ETH from its account as soon as it starts.

Never run two preconfers with the same key. Their signatures contradict each other, which costs half of the bond.
docs/markets/preconfer.md is the complete guide.`

func preconferCommand() *cli.Command {
	return &cli.Command{
		Name:  "preconfer",
		Usage: "Buy sequencing rights and sign preconfirmations",
		Subcommands: []*cli.Command{{
			Name:        "run",
			Usage:       "Run a preconfer, which buys rounds and preconfirms their transactions",
			Description: preconferRunHelp,
			Flags: []cli.Flag{
				&cli.PathFlag{Name: "config", Value: "config-files/preconfer.yaml", Usage: "Configuration `FILE`"},
			},
			Action: withExitCode(untilStopped(func(c *cli.Context) error {
				return daemon.Preconfer(c.Context, serviceConfig(c))
			})),
		}},
	}
}
