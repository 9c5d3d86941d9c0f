package main

import (
	"cmp"
	"context"
	"errors"
	"io"
	"os"
	"runtime"
	"slices"

	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/internal/app/daemon"
	"github.com/espresso-avs/espresso/internal/app/devnet"
	"github.com/espresso-avs/espresso/internal/configfile"
)

func devnetCommand() *cli.Command {
	d := devnet.DefaultConfig()
	return &cli.Command{
		Name:  "devnet",
		Usage: "Run a local network with Ethereum, EigenLayer, operators, an aggregator and a slasher",
		Description: "Runs a complete network with the real EigenLayer contracts, stake, checkpoints and slashing. " +
			"It only\nneeds this binary. It prints each step, followed by a live summary.\n\nCtrl-C stops the " +
			"network and deletes its files. With --data-dir, the files are kept and the next start\nresumes the " +
			"chain.\n\nWith --for, the devnet stops by itself and verifies the run: every transaction was decided " +
			"exactly once\nand has a valid proof, all operators agree, and L1 has checkpoints. Exit code 0 means " +
			"that all checks\npassed.",
		Flags:       slices.Concat(networkFlags(d), scenarioFlags(), timingFlags(d)),
		Subcommands: []*cli.Command{signTwiceCommand(), cheatCommand(), devnetWalletCommand(), devnetFloodCommand()},
		// The settings of the user's own services must not apply to the devnet's.
		Before: func(*cli.Context) error { return configfile.UnsetVariables() },
		Action: func(c *cli.Context) error {
			cfg, err := devnetFrom(c)
			if err != nil {
				return cli.Exit(err, exitRejected)
			}
			if err := cfg.ChoosePorts(); err != nil {
				return cli.Exit(err, exitRejected)
			}
			queueOutput()
			defer daemon.AwaitOutput(c.Context, os.Stdout) // The last events are the result of --for.
			return devnet.Run(c.Context, cfg, thisProgram(queued(os.Stdout)))
		},
	}
}

// networkFlags returns the flags that select the network's services and its load.
func networkFlags(d devnet.Config) []cli.Flag {
	return []cli.Flag{
		&cli.StringFlag{Name: "config",
			Usage: "Configuration `FILE` (see config-files/devnet.yaml); flags override it"},
		&cli.IntFlag{Name: "operators", Value: d.Operators, Usage: "Number of restaked operators, 1 to 50"},
		&cli.DurationFlag{Name: "l1-block-time", Value: d.BlockTime, Usage: "Block time of the private Ethereum"},
		&cli.Uint64Flag{Name: "l1-finality", Value: d.Finality,
			Usage: "Number of blocks until an L1 block is final (64 to 96 on mainnet)"},
		&cli.BoolFlag{Name: "l1-prune", Usage: "Serve only recent L1 and beacon states, as real clients do by default"},
		&cli.BoolFlag{Name: "amsterdam",
			Usage: "Run the private Ethereum under the Amsterdam and Gloas rules instead of Osaka; stored in " +
				"--data-dir"},
		&cli.BoolFlag{Name: "sample-sets",
			Usage: "Use the operator sets of config-files/deploy.yaml: native ETH in set 0, and a liquid staking " +
				"token in set 1; stored in --data-dir"},
		&cli.IntFlag{Name: "l1-port", Usage: "Ethereum JSON-RPC port; 0 uses 8545 if it is free, or any free port"},
		&cli.IntFlag{Name: "api-port",
			Usage: "API port of the first operator, followed by the others; 0 uses 8770 if it is free, or any free " +
				"ports"},
		&cli.Float64Flag{Name: "load", Usage: "Submit `N` transactions per second"},
		&cli.IntFlag{Name: "tx-bytes", Value: d.TxBytes, Usage: "Size of each submitted transaction, in bytes"},
		&cli.DurationFlag{Name: "for", Usage: "Stop after this time and verify the run; 0 runs until Ctrl-C"},
		&cli.PathFlag{Name: "until-file", Usage: "Stop as soon as `FILE` exists, and verify the run"},
		&cli.StringFlag{Name: "data-dir", Usage: "Store all files in `DIR`, and resume the network in it"},
		&cli.BoolFlag{Name: "processes", Usage: "Run each service in a separate process"},
		&cli.BoolFlag{Name: "hubs",
			Usage: "Select hubs, run half of the operators as leaves without an open port, and print the roles in " +
				"each epoch; the default is then 8 operators"},
		&cli.BoolFlag{Name: "cocoa", Usage: "Run a Cocoa relay, which distributes large payloads"},
		&cli.StringFlag{Name: "builder", Usage: "Let the operators use the block builder that you run at `URL`"},
		&cli.Uint64Flag{Name: "data-price", Usage: "Price that the operators charge builders for each KiB, in `GWEI`"},
		&cli.IntFlag{Name: "payload-bytes", Value: d.Payload, Usage: "Maximum payload size of a block, in bytes"},
		&cli.IntFlag{Name: "da-draws", Value: d.Draws, Usage: "Number of operators that are drawn by stake to store " +
			"whole payloads (the DA committee); one can be drawn twice"},
	}
}

// scenarioFlags returns the flags that select what the devnet demonstrates, such as a rollup, a crash or a fork.
func scenarioFlags() []cli.Flag {
	return []cli.Flag{
		&cli.StringFlag{Name: "kill",
			Usage: "Kill `TARGET` during the run and report the effect. TARGET is a number of operators, cocoa (the " +
				"relay), committee (the DA committee) or hubs (all hubs of an epoch). Requires --processes. A number " +
				"also requires --load, and cocoa and committee require --for. The target hubs requires --hubs, and " +
				"changes the defaults to 32 slow operators under load"},
		&cli.BoolFlag{Name: "market",
			Usage: "Run a block builder, sell the sequencing rights of three rollups, and show preconfirmations, a " +
				"tied swap and disputes"},
		&cli.BoolFlag{Name: "rollup",
			Usage: "Run an EVM rollup with its attesters, and print its JSON-RPC address"},
		&cli.BoolFlag{Name: "halt",
			Usage: "Run a rollup, kill all operators for a while, and show that the rollup continues through Ethereum"},
		&cli.BoolFlag{Name: "partner",
			Usage: "Run two partner rollups, and move ETH between them within one block"},
		&cli.BoolFlag{Name: "censor",
			Usage: "Run a rollup, make all operators censor an account, and force its transaction through Ethereum"},
		&cli.BoolFlag{Name: "encrypted", Usage: "Run a rollup with an encrypted mempool (experimental)"},
		&cli.BoolFlag{Name: "fair-order", Usage: "Run a rollup with fair ordering (experimental)"},
		&cli.BoolFlag{Name: "front-run",
			Usage: "Let a bot that controls one operator attack trades on an ordinary and on an encrypted rollup"},
		&cli.BoolFlag{Name: "flood",
			Usage: "Overload the network, and compare a rollup that has a reserved rate with one that has none"},
		&cli.BoolFlag{Name: "second-chain",
			Usage: "Post checkpoints to a second EVM chain through a checkpoint fund, and verify a namespace there"},
		&cli.BoolFlag{Name: "signers",
			Usage: "Keep each operator's key in a separate `espresso signer` process. Requires --processes"},
		&cli.DurationFlag{Name: "kill-every",
			Usage: "Kill and restart a random node or signer at this interval. Requires --processes and --for"},
		&cli.BoolFlag{Name: "double-sign",
			Usage: "Sign two conflicting votes with an operator's key, and show that its stake is slashed"},
		&cli.BoolFlag{Name: "churn",
			Usage: "Let operators join, add stake, be slashed and leave over several epochs, and verify the stake " +
				"tables"},
		&cli.BoolFlag{Name: "fork",
			Usage: "Let three of seven operators fork the chain, and show that they lose all their stake while the " +
				"others continue"},
		&cli.BoolFlag{Name: "bribed-leaders",
			Usage: "Make all leaders propose empty blocks, show that transactions are still included, and exit"},
		&cli.PathFlag{Name: "upgrade-from",
			Usage: "Start the network with the older release's binary `PROGRAM`, upgrade one service at a time under " +
				"load, activate the new protocol, and verify the run. With --hubs, only upgrade the operators, " +
				"select hubs, and check that the older release's other programs keep working"},
	}
}

// timingFlags returns the flags for the network's speed and its output.
func timingFlags(d devnet.Config) []cli.Flag {
	return []cli.Flag{
		&cli.Uint64Flag{Name: "epoch-blocks",
			Usage: "Blocks per epoch, 16 to 16384; 0 uses 128, or 600 with --load, or about ten seconds of blocks " +
				"with --churn"},
		&cli.Uint64Flag{Name: "retention-l1-blocks",
			Usage: "Let operators prune blobs, and all but the archive also payloads, after `N` L1 blocks; 0 uses " +
				"the slashable window"},
		&cli.BoolFlag{Name: "json", Usage: "Print one JSON object per line instead of text"},
		&cli.StringFlag{Name: "log-level", Value: d.LogLevel,
			Usage: "Log level of the services: trace, debug, info, warn or error"},
		&cli.DurationFlag{Name: "view-timeout", Value: d.Timeout, Usage: "Time to wait for progress before a view " +
			"times out"},
		&cli.DurationFlag{Name: "min-block-interval", Value: d.Interval,
			Usage: "Time for which a leader collects transactions; 0 proposes immediately"},
		&cli.Uint64Flag{Name: "checkpoint-blocks", Value: d.EveryN, Usage: "Post a checkpoint every `N` blocks"},
		&cli.DurationFlag{Name: "checkpoint-time", Value: d.EveryT,
			Usage: "Maximum time between two checkpoints while the chain grows"},
	}
}

// devnetFrom builds the configuration from the file and then from the flags that were set.
func devnetFrom(c *cli.Context) (devnet.Config, error) {
	cfg := devnet.DefaultConfig()
	if path := c.String("config"); path != "" {
		var err error
		if cfg, err = devnet.LoadConfig(path); err != nil {
			return cfg, err
		}
	}
	if cfg.Fork || c.Bool("fork") {
		cfg.SpeedUpFork()
	}
	if cfg.Hubs = cfg.Hubs || c.Bool("hubs"); cfg.Hubs {
		cfg.PrepareHubs()
	}
	if cfg.UpgradeFrom != "" || c.IsSet("upgrade-from") {
		cfg.PrepareUpgrade()
	}
	if cmp.Or(c.String("kill"), cfg.Kill) == "hubs" {
		cfg.PrepareKillHubs()
	}
	applyDevnetFlags(c, &cfg)
	return cfg, errors.Join(cfg.Validate(), cfg.CheckMachine(runtime.NumCPU()))
}

// applyDevnetFlags overrides the configuration with the flags that are set.
func applyDevnetFlags(c *cli.Context, cfg *devnet.Config) {
	set := func(name string, apply func()) {
		if c.IsSet(name) {
			apply()
		}
	}
	set("operators", func() { cfg.Operators = c.Int("operators") })
	set("l1-block-time", func() { cfg.BlockTime = c.Duration("l1-block-time") })
	set("l1-finality", func() { cfg.Finality = c.Uint64("l1-finality") })
	set("l1-prune", func() { cfg.L1Prune = c.Bool("l1-prune") })
	set("amsterdam", func() { cfg.Amsterdam = c.Bool("amsterdam") })
	set("sample-sets", func() { cfg.SampleSets = c.Bool("sample-sets") })
	set("l1-port", func() { cfg.L1Port = c.Int("l1-port") })
	set("api-port", func() { cfg.APIPort = c.Int("api-port") })
	set("load", func() { cfg.Load = c.Float64("load") })
	set("tx-bytes", func() { cfg.TxBytes = c.Int("tx-bytes") })
	set("for", func() { cfg.For = c.Duration("for") })
	set("until-file", func() { cfg.UntilFile = c.Path("until-file") })
	set("data-dir", func() { cfg.DataDir = c.String("data-dir") })
	set("processes", func() { cfg.Processes = c.Bool("processes") })
	set("hubs", func() { cfg.Hubs = c.Bool("hubs") })
	set("cocoa", func() { cfg.Cocoa = c.Bool("cocoa") })
	set("builder", func() { cfg.Builder = c.String("builder") })
	set("data-price", func() { cfg.DataPrice = c.Uint64("data-price") })
	set("payload-bytes", func() { cfg.Payload = c.Int("payload-bytes") })
	set("da-draws", func() { cfg.Draws = c.Int("da-draws") })
	set("kill", func() { cfg.Kill = c.String("kill") })
	set("market", func() { cfg.Market = c.Bool("market") })
	set("rollup", func() { cfg.Rollup = c.Bool("rollup") })
	for name, option := range map[string]*bool{"halt": &cfg.Halt, "partner": &cfg.Partner, "censor": &cfg.Censor,
		"encrypted": &cfg.Encrypted, "fair-order": &cfg.FairOrder} {
		set(name, func() { *option, cfg.Rollup = c.Bool(name), cfg.Rollup || c.Bool(name) })
	}
	set("front-run", func() { cfg.FrontRun = c.Bool("front-run") })
	set("flood", func() { cfg.Flood = c.Bool("flood") })
	set("second-chain", func() { cfg.SecondChain = c.Bool("second-chain") })
	set("signers", func() { cfg.Signers = c.Bool("signers") })
	set("kill-every", func() { cfg.KillEvery = c.Duration("kill-every") })
	set("double-sign", func() { cfg.DoubleSign = c.Bool("double-sign") })
	set("churn", func() { cfg.Churn = c.Bool("churn") })
	set("fork", func() { cfg.Fork = c.Bool("fork") })
	set("bribed-leaders", func() { cfg.Bribed = c.Bool("bribed-leaders") })
	set("upgrade-from", func() { cfg.UpgradeFrom = c.Path("upgrade-from") })
	set("epoch-blocks", func() { cfg.Epoch = c.Uint64("epoch-blocks") })
	set("retention-l1-blocks", func() { cfg.Retention = c.Uint64("retention-l1-blocks") })
	set("json", func() { cfg.JSON = c.Bool("json") })
	set("log-level", func() { cfg.LogLevel = c.String("log-level") })
	set("view-timeout", func() { cfg.Timeout = c.Duration("view-timeout") })
	set("min-block-interval", func() { cfg.Interval = c.Duration("min-block-interval") })
	set("checkpoint-blocks", func() { cfg.EveryN = c.Uint64("checkpoint-blocks") })
	set("checkpoint-time", func() { cfg.EveryT = c.Duration("checkpoint-time") })
}

// thisProgram returns the hooks through which the devnet runs this binary's commands, writes its events to out, and
// exits on a fatal error.
func thisProgram(out io.Writer) devnet.Host {
	command := func(ctx context.Context, out io.Writer, args ...string) error {
		app := newApp()
		app.Writer = out
		return app.RunContext(ctx, append([]string{"espresso"}, args...))
	}
	return devnet.Host{Out: out, Command: command, Fatal: endProgram}
}
