package main

import (
	"context"
	"errors"
	"io"
	"os"
	"runtime"
	"slices"

	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/internal/app/devnet"
)

func devnetCommand() *cli.Command {
	d := devnet.DefaultConfig()
	return &cli.Command{
		Name:  "devnet",
		Usage: "a private Ethereum with EigenLayer, restaked operators, an aggregator and a slasher",
		Description: "Everything is real: EigenLayer's contracts, stake, keys, certificates, checkpoints, slashes. " +
			"Nothing but this program is needed.\n" +
			"It shows what it does line by line, then a live summary. Ctrl-C stops it and removes what it made, " +
			"unless --data-dir was given;\n" +
			"with the same --data-dir a second start resumes the chain.\n\n" +
			"With --for it ends by itself and proves what it did: every submitted transaction decided exactly once " +
			"and verified by proof,\n" +
			"equal heights, checkpoints on L1. Exit code 0 means that all of it held.",
		Flags:       slices.Concat(networkFlags(d), scenarioFlags(), timingFlags(d)),
		Subcommands: []*cli.Command{signTwiceCommand()},
		Action: func(c *cli.Context) error {
			cfg, err := devnetFrom(c)
			if err != nil {
				return cli.Exit(err, exitRefused)
			}
			if err := cfg.ChoosePorts(); err != nil {
				return cli.Exit(err, exitRefused)
			}
			return devnet.Run(c.Context, cfg, thisProgram(os.Stdout))
		},
	}
}

// networkFlags are what the network consists of, and its load.
func networkFlags(d devnet.Config) []cli.Flag {
	return []cli.Flag{
		&cli.StringFlag{Name: "config", Usage: "read `FILE` first, see config-files/devnet.yaml; flags win"},
		&cli.IntFlag{Name: "operators", Value: d.Operators, Usage: "restaked operators, 1 to 50"},
		&cli.DurationFlag{Name: "l1-block-time", Value: d.BlockTime, Usage: "of the private Ethereum"},
		&cli.Uint64Flag{Name: "l1-finality", Value: d.Finality,
			Usage: "blocks that its finalized one is behind the head; 64 to 96 on mainnet"},
		&cli.BoolFlag{Name: "amsterdam",
			Usage: "run the private Ethereum under the Amsterdam (Glamsterdam) rules instead of Osaka; stored in " +
				"--data-dir"},
		&cli.IntFlag{Name: "l1-port", Usage: "JSON-RPC over HTTP and WebSocket; 0: 8545 when it is free, else any"},
		&cli.IntFlag{Name: "api-port",
			Usage: "of the first operator's API, the others follow; 0: 8770 when they are free, else any"},
		&cli.Float64Flag{Name: "load", Usage: "submit `N` transactions a second"},
		&cli.IntFlag{Name: "tx-bytes", Value: d.TxBytes, Usage: "size of a submitted transaction"},
		&cli.DurationFlag{Name: "for", Usage: "stop after this time and prove what was done; 0 runs until Ctrl-C"},
		&cli.StringFlag{Name: "data-dir", Usage: "keep everything in `DIR` and resume from it"},
		&cli.BoolFlag{Name: "processes", Usage: "run every program as a process of its own"},
		&cli.BoolFlag{Name: "cocoa", Usage: "run a Cocoa relay, which carries large payloads"},
		&cli.IntFlag{Name: "payload-bytes", Value: d.Payload, Usage: "largest payload of a block"},
		&cli.IntFlag{Name: "da-draws", Value: d.Draws, Usage: "draws for the committee that holds whole payloads"},
	}
}

// scenarioFlags are what happens to the network.
func scenarioFlags() []cli.Flag {
	return []cli.Flag{
		&cli.StringFlag{Name: "kill",
			Usage: "with --processes: kill `WHAT`, and show what that costs: so many operators, by number, or " +
				"with --for cocoa or the data committee in mid-run"},
		&cli.BoolFlag{Name: "market",
			Usage: "run a builder, sell a bundle over two rollups through it, and have its fee paid on L1"},
		&cli.BoolFlag{Name: "rollup",
			Usage: "run an EVM rollup on the sequencer, and print the address of its JSON-RPC"},
		&cli.BoolFlag{Name: "halt",
			Usage: "run a rollup, kill all operators for a while, and show that it goes on through Ethereum"},
		&cli.BoolFlag{Name: "partner",
			Usage: "run a rollup and a partner of it, and move ether between them within a block"},
		&cli.BoolFlag{Name: "censor",
			Usage: "run a rollup, have all operators leave out an account's transactions, and show that one gets " +
				"in through Ethereum"},
		&cli.BoolFlag{Name: "signers",
			Usage: "with --processes: every operator's key in a process of its own, `espresso signer`"},
		&cli.DurationFlag{Name: "kill-every",
			Usage: "with --processes: kill a random operator's node or signer every so often, and start it again"},
		&cli.BoolFlag{Name: "double-sign",
			Usage: "make one operator's key sign two votes for one slot, and show its slash"},
		&cli.BoolFlag{Name: "churn",
			Usage: "one operator joins, one grows, one is slashed, one leaves, over several epochs; then all of " +
				"it is proven"},
		&cli.BoolFlag{Name: "fork",
			Usage: "seven operators, of whom three run their keys twice and fork the chain; they lose " +
				"everything, the others go on"},
		&cli.BoolFlag{Name: "bribed-leaders",
			Usage: "leaders propose empty blocks, on time; shows that transactions get in all the same, then ends"},
		&cli.PathFlag{Name: "upgrade-from",
			Usage: "begin with the older release `PROGRAM`, replace one program after the other by this one " +
				"under load, change the protocol, then prove it"},
	}
}

// timingFlags are how fast it goes, and how much it says.
func timingFlags(d devnet.Config) []cli.Flag {
	return []cli.Flag{
		&cli.Uint64Flag{Name: "epoch-blocks",
			Usage: "blocks of an epoch, 16 to 16384; 0: 128, with --load 600, and with --churn as many as take some " +
				"ten seconds"},
		&cli.BoolFlag{Name: "json", Usage: "one JSON object per line instead of text"},
		&cli.StringFlag{Name: "log-level", Value: d.LogLevel,
			Usage: "of the programs: trace, debug, info, warn, error"},
		&cli.DurationFlag{Name: "view-timeout", Value: d.Timeout, Usage: "tau of Rule R4"},
		&cli.DurationFlag{Name: "min-block-interval", Value: d.Interval,
			Usage: "a leader gathers transactions so long; 0 proposes at once"},
		&cli.Uint64Flag{Name: "checkpoint-blocks", Value: d.EveryN, Usage: "post a checkpoint every `N` blocks"},
		&cli.DurationFlag{Name: "checkpoint-time", Value: d.EveryT,
			Usage: "and at least so often while the chain grows"},
	}
}

// devnetFrom reads the file, then the flags that were set.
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
	if cfg.UpgradeFrom != "" || c.IsSet("upgrade-from") {
		cfg.PrepareUpgrade()
	}
	set := func(name string, apply func()) {
		if c.IsSet(name) {
			apply()
		}
	}
	set("operators", func() { cfg.Operators = c.Int("operators") })
	set("l1-block-time", func() { cfg.BlockTime = c.Duration("l1-block-time") })
	set("l1-finality", func() { cfg.Finality = c.Uint64("l1-finality") })
	set("amsterdam", func() { cfg.Amsterdam = c.Bool("amsterdam") })
	set("l1-port", func() { cfg.L1Port = c.Int("l1-port") })
	set("api-port", func() { cfg.APIPort = c.Int("api-port") })
	set("load", func() { cfg.Load = c.Float64("load") })
	set("tx-bytes", func() { cfg.TxBytes = c.Int("tx-bytes") })
	set("for", func() { cfg.For = c.Duration("for") })
	set("data-dir", func() { cfg.DataDir = c.String("data-dir") })
	set("processes", func() { cfg.Processes = c.Bool("processes") })
	set("cocoa", func() { cfg.Cocoa = c.Bool("cocoa") })
	set("payload-bytes", func() { cfg.Payload = c.Int("payload-bytes") })
	set("da-draws", func() { cfg.Draws = c.Int("da-draws") })
	set("kill", func() { cfg.Kill = c.String("kill") })
	set("market", func() { cfg.Market = c.Bool("market") })
	set("rollup", func() { cfg.Rollup = c.Bool("rollup") })
	set("halt", func() { cfg.Halt, cfg.Rollup = c.Bool("halt"), cfg.Rollup || c.Bool("halt") })
	set("partner", func() { cfg.Partner, cfg.Rollup = c.Bool("partner"), cfg.Rollup || c.Bool("partner") })
	set("censor", func() { cfg.Censor, cfg.Rollup = c.Bool("censor"), cfg.Rollup || c.Bool("censor") })
	set("signers", func() { cfg.Signers = c.Bool("signers") })
	set("kill-every", func() { cfg.KillEvery = c.Duration("kill-every") })
	set("double-sign", func() { cfg.DoubleSign = c.Bool("double-sign") })
	set("churn", func() { cfg.Churn = c.Bool("churn") })
	set("fork", func() { cfg.Fork = c.Bool("fork") })
	set("bribed-leaders", func() { cfg.Bribed = c.Bool("bribed-leaders") })
	set("upgrade-from", func() { cfg.UpgradeFrom = c.Path("upgrade-from") })
	set("epoch-blocks", func() { cfg.Epoch = c.Uint64("epoch-blocks") })
	set("json", func() { cfg.JSON = c.Bool("json") })
	set("log-level", func() { cfg.LogLevel = c.String("log-level") })
	set("view-timeout", func() { cfg.Timeout = c.Duration("view-timeout") })
	set("min-block-interval", func() { cfg.Interval = c.Duration("min-block-interval") })
	set("checkpoint-blocks", func() { cfg.EveryN = c.Uint64("checkpoint-blocks") })
	set("checkpoint-time", func() { cfg.EveryT = c.Duration("checkpoint-time") })
	return cfg, errors.Join(cfg.Validate(), cfg.CheckMachine(runtime.NumCPU()))
}

// thisProgram is what a network needs of the program that it runs in.
func thisProgram(out io.Writer) devnet.Host {
	command := func(ctx context.Context, out io.Writer, args ...string) error {
		app := newApp()
		app.Writer = out
		return app.RunContext(ctx, append([]string{"espresso"}, args...))
	}
	return devnet.Host{Out: out, Command: command, Fatal: endProgram}
}
