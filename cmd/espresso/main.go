// Command espresso is the single binary of the project. It runs the operator node and every other service, sends the
// Ethereum transactions of operators and admins, queries the network as a client, and starts the local devnet.
//
// This package defines the commands, flags, help and output. A command parses its flags, combines calls to other
// packages, and prints the result. Package internal/app/daemon assembles the long-running services.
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
	cancelLimit := limitShutdown(ctx)
	err := newApp().RunContext(ctx, os.Args)
	cancelLimit()
	stop()
	os.Exit(finish(explainCredentials(err)))
}

const appHelp = `Espresso orders transactions for rollups with HotShot consensus. It is an EigenLayer Autonomous
Verifiable Service (AVS): operators vote with restaked assets, and are slashed if they sign conflicting messages.

To try it, start the devnet. It runs a private Ethereum chain with the EigenLayer contracts, four operators, an
aggregator and a slasher. Then submit a transaction from a second terminal:

  espresso devnet
  espresso client submit --namespace 42 --text hello --wait 10s

Run "espresso COMMAND --help" for the details of a command. The manual is in docs/.

Exit codes: 0 success, 1 rejected (the error message explains what to change), 2 runtime error.`

// newApp returns the complete command tree.
func newApp() *cli.App {
	commands := commandTree()
	enforceUsage(commands)
	commands = append(commands, wordsCommand(commands, []cli.Flag{cli.VersionFlag}), manCommand())
	return &cli.App{
		Name:           "espresso",
		Usage:          "Run and use a shared sequencer that is secured by restaked ETH",
		Version:        daemon.Version(),
		Description:    appHelp,
		Commands:       commands,
		Action:         showSubcommands,
		ExitErrHandler: func(*cli.Context, error) {}, // main prints the error, so the library must not.
		OnUsageError:   usageError,
	}
}
