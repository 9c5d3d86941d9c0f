package main

import (
	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/internal/app/daemon"
)

func operatorCommand() *cli.Command {
	return &cli.Command{
		Name:  "operator",
		Usage: "join the operator set, run the node, leave",
		Subcommands: []*cli.Command{{
			Name:  "run",
			Usage: "run an operator's node",
			Description: "Reads a configuration such as config-files/operator.yaml, the BLS keystore and the stake " +
				"table on L1, and votes.\n" +
				"Without its sign-once record the node observes and signs nothing. Stop it with Ctrl-C or SIGTERM.",
			Flags: []cli.Flag{&cli.StringFlag{Name: "config", Value: "config-files/operator.yaml",
				Usage: "configuration `FILE`"}, &cli.BoolFlag{Name: "stay",
				Usage: "after a refusal wait for SIGTERM instead of ending: Docker and Kubernetes start everything " +
					"again"}},
			Action: staying(untilStopped(func(c *cli.Context) error {
				return daemon.Operator(c.Context, c.String("config"), endProgram)
			})),
		}},
	}
}

func aggregatorCommand() *cli.Command {
	return &cli.Command{
		Name:  "aggregator",
		Usage: "carry finality to Ethereum",
		Subcommands: []*cli.Command{{
			Name:  "run",
			Usage: "post checkpoints until interrupted",
			Description: "Asks operators for the newest finality proof, verifies it, and posts it to LightClient. If " +
				"it stops, nothing unsafe happens;\na second start goes on where the first one ended.",
			Flags: []cli.Flag{&cli.PathFlag{Name: "config", Value: "config-files/aggregator.yaml",
				Usage: "configuration `FILE`"}},
			Action: refusing(untilStopped(func(c *cli.Context) error {
				return daemon.Aggregator(c.Context, c.Path("config"))
			})),
		}, resumeCommand()},
	}
}

func cocoaCommand() *cli.Command {
	return &cli.Command{
		Name:  "cocoa",
		Usage: "run a relay that carries payloads to operators",
		Description: "Takes payloads from leaders, sends every operator its share, and serves payloads and " +
			"namespaces over HTTP. Anybody may run one, nobody has\n" +
			"to trust it: everything is checked against its commitment. It holds no key. docs/cocoa.md has the API " +
			"and nginx.",
		Flags: []cli.Flag{&cli.PathFlag{Name: "config", Value: "config-files/cocoa.yaml",
			Usage: "configuration `FILE`"}},
		Action: refusing(untilStopped(func(c *cli.Context) error {
			return daemon.Relay(c.Context, c.Path("config"))
		})),
	}
}

func builderCommand() *cli.Command {
	return &cli.Command{
		Name:  "builder",
		Usage: "sell payloads to leaders, with bundles that stand in one block or in none",
		Subcommands: []*cli.Command{{
			Name: "run", Usage: "take transactions and bundles, answer leaders, until interrupted",
			Description: "Anybody may run one; nobody has to trust it. Its Ethereum account signs offers, and its " +
				"deposit pays them: espresso market deposit. docs/market.md has the API.",
			Flags: []cli.Flag{&cli.PathFlag{Name: "config", Value: "config-files/builder.yaml",
				Usage: "configuration `FILE`"}},
			Action: refusing(untilStopped(func(c *cli.Context) error {
				return daemon.Builder(c.Context, c.Path("config"))
			})),
		}},
	}
}

func nodeCommand() *cli.Command {
	return &cli.Command{
		Name:  "node",
		Usage: "follow the chain without stake, keep it, and serve its API",
		Description: "Anybody may run one; it holds no key, trusts no operator, and verifies everything against the " +
			"genesis stake table.\ndocs/rollups.md says what it keeps and how teams query it.",
		Flags: []cli.Flag{&cli.PathFlag{Name: "config", Value: "config-files/node.yaml",
			Usage: "configuration `FILE`"}},
		Action: refusing(untilStopped(func(c *cli.Context) error {
			return daemon.Node(c.Context, c.Path("config"), endProgram)
		})),
	}
}
