package main

import (
	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/internal/app/daemon"
)

const operatorHelp = `To become an operator, create the node's files, register, and start the node:

  espresso operator init
  espresso operator register --deposit 32 --broadcast
  espresso operator run

Commands that send transactions are dry runs unless you add --broadcast. See docs/operators/operator.md.`

func operatorCommand() *cli.Command {
	return &cli.Command{
		Name:        "operator",
		Usage:       "Register an operator, run its node and manage its stake",
		Description: operatorHelp,
		Subcommands: []*cli.Command{initCommand(), {
			Name:  "run",
			Usage: "Run the operator node",
			Description: "Reads the configuration, unlocks the BLS key, loads the stake table from Ethereum and " +
				"takes part in consensus. Without an intact safety record, the node follows the chain but does not " +
				"sign. Stop it with Ctrl-C or SIGTERM.\n\n  espresso operator run --config operator.yaml",
			Flags: []cli.Flag{&cli.StringFlag{Name: "config", Value: "config-files/operator.yaml",
				Usage: "Configuration `FILE` of the node; if the default is missing, operator.yaml is used",
			}, &cli.BoolFlag{Name: "stay",
				Usage: "After an error with exit code 1, wait for SIGTERM instead of exiting, so that Docker or " +
					"Kubernetes does not restart the node. If the key is not registered, wait for its registration"}},
			Action: withStay(untilStopped(func(c *cli.Context) error {
				ctx := c.Context
				if c.Bool("stay") {
					ctx = daemon.WithRegistrationWait(ctx)
				}
				return daemon.Operator(ctx, serviceConfig(c, "operator.yaml"), endProgram)
			})),
		}},
	}
}

func aggregatorCommand() *cli.Command {
	return &cli.Command{
		Name:  "aggregator",
		Usage: "Post checkpoints to the light client contract",
		Subcommands: []*cli.Command{{
			Name:  "run",
			Usage: "Post checkpoints until interrupted",
			Description: "Fetches the latest finality proof from the operators, verifies it and posts it to the " +
				"LightClient contract. Stopping the aggregator does not affect safety, and it resumes after a " +
				"restart.\n\n  espresso aggregator run --config config-files/aggregator.yaml",
			Flags: []cli.Flag{&cli.PathFlag{Name: "config", Value: "config-files/aggregator.yaml",
				Usage: "Configuration `FILE` of the aggregator"}},
			Action: withExitCode(untilStopped(func(c *cli.Context) error {
				return daemon.Aggregator(c.Context, serviceConfig(c))
			})),
		}, resumeCommand()},
	}
}

func cocoaCommand() *cli.Command {
	return &cli.Command{
		Name:  "cocoa",
		Usage: "Run a Cocoa relay, which delivers payloads to operators",
		Description: "Receives payloads from leaders, sends each operator its share, and serves payloads and " +
			"namespaces over HTTP. Anyone can run a relay. It holds no key and is not trusted, because all data is " +
			"verified against its commitment. See docs/services/cocoa.md for the API and " +
			"the nginx setup.\n\n  espresso cocoa " +
			"--config config-files/cocoa.yaml",
		Flags: []cli.Flag{&cli.PathFlag{Name: "config", Value: "config-files/cocoa.yaml",
			Usage: "Configuration `FILE` of the relay"}},
		Action: withExitCode(untilStopped(func(c *cli.Context) error {
			return daemon.Relay(c.Context, serviceConfig(c))
		})),
	}
}

func builderCommand() *cli.Command {
	return &cli.Command{
		Name:  "builder",
		Usage: "Run a block builder, or pay one to get transactions included",
		Subcommands: append([]*cli.Command{{
			Name: "run", Usage: "Accept transactions and bundles, and serve offers until interrupted",
			Description: "Anyone can run a builder, and leaders do not need to trust it. Its Ethereum account signs " +
				"the offers, and its deposit pays their fees (see \"espresso vouchers deposit\"). See " +
				"docs/markets/builders.md for the API.\n\n  espresso builder run --config config-files/builder.yaml",
			Flags: []cli.Flag{&cli.PathFlag{Name: "config", Value: "config-files/builder.yaml",
				Usage: "Configuration `FILE` of the builder"}},
			Action: withExitCode(untilStopped(func(c *cli.Context) error {
				return daemon.Builder(c.Context, serviceConfig(c))
			})),
		}}, bidCommands()...),
	}
}

func nodeCommand() *cli.Command {
	return &cli.Command{
		Name:  "node",
		Usage: "Run a full node, which stores the chain and serves the query API",
		Description: "Anyone can run a full node. It needs no key or stake, and verifies all data from operators, " +
			"starting from the genesis stake table. See docs/services/full-node.md for its storage " +
			"options and API.\n\n  " +
			"espresso node --config config-files/node.yaml",
		Flags: []cli.Flag{&cli.PathFlag{Name: "config", Value: "config-files/node.yaml",
			Usage: "Configuration `FILE` of the full node"}},
		Action: withExitCode(untilStopped(func(c *cli.Context) error {
			return daemon.Node(c.Context, serviceConfig(c), endProgram)
		})),
	}
}
