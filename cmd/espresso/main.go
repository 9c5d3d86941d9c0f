// Command espresso is the whole product in one binary: the operator's node and life cycle, the aggregator, the slasher,
// the client for rollups, and the devnet that wires all of them together on a private Ethereum. It has no logic of its
// own: a command reads flags and files, calls a package, and prints what it answers.
package main

import (
	"context"
	"os"
	"os/signal"
	"syscall"

	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/internal/app/daemon"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	handleHangup(ctx, stop)
	err := newApp().RunContext(ctx, os.Args)
	stop()
	os.Exit(finish(explainCredentials(err)))
}

func newApp() *cli.App {
	operator := operatorCommand()
	operator.Subcommands = append(operator.Subcommands, registerCommands()...)
	operator.Subcommands = append(operator.Subcommands, doctorCommand(), reportCommand())
	commands := []*cli.Command{devnetCommand(), operator, deployCommand(), stewardCommand(), aggregatorCommand(),
		slasherCommand(), cocoaCommand(), builderCommand(), marketCommand(), keysCommand(), signerCommand(),
		clientCommand(), nodeCommand(), rollupCommand(), altDACommand(), simCommand(), healthCommand(),
		versionCommand(), completionCommand(), timelockCommand(), delegatorCommand()}
	refuseMisuse(commands)
	commands = append(commands, wordsCommand(commands, []cli.Flag{cli.VersionFlag}), manCommand())
	return &cli.App{
		Name:    "espresso",
		Usage:   "a shared sequencer, run by Ethereum restakers",
		Version: daemon.Version(),
		Description: "Start with `espresso devnet`: a private Ethereum with the real EigenLayer contracts, four " +
			"restaked operators, an aggregator and a slasher.\n" +
			"Operators: keys, operator. Rollups: client, rollup. Anybody: aggregator, slasher, cocoa, builder, " +
			"market. docs/ has one page per reader.\n" +
			"Exit codes: 0 done, 1 refused (the message says what to change), 2 broken.",
		Commands:       commands,
		Action:         pickCommand,
		ExitErrHandler: func(*cli.Context, error) {}, // main reports, once
		OnUsageError:   misuse,
	}
}
