package main

import (
	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/internal/app/daemon"
)

func altDACommand() *cli.Command {
	return &cli.Command{
		Name:  "altda",
		Usage: "Run a data availability server for an OP Stack chain",
		Description: "Serves the OP Stack's alt-DA protocol. POST /put stores an input on the sequencer and returns " +
			"a generic commitment,\nand GET /get/0x… returns the input. Both verify a proof against the stake table " +
			"first. The server holds no key.\n/healthz and /metrics are on the same address. " +
			"See docs/rollups/op-stack.md.",
		Flags: []cli.Flag{&cli.PathFlag{Name: "config", Value: "config-files/altda.yaml",
			Usage: "Configuration `FILE` of the server"}},
		Action: withExitCode(untilStopped(func(c *cli.Context) error {
			return daemon.AltDA(c.Context, serviceConfig(c))
		})),
	}
}
