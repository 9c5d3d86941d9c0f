package main

import (
	"fmt"

	"github.com/urfave/cli/v2"
)

// usageError reports an invalid flag in one line, without the full help that the library would print.
func usageError(c *cli.Context, err error, _ bool) error {
	if invalid := checkIntegers(c); invalid != nil { // The library only reports "parse error".
		err = invalid
	}
	return cli.Exit(err.Error()+"; see --help", exitRejected)
}

// enforceUsage makes every command in the tree reject input that it would otherwise ignore or misread. It also makes
// the commands that send transactions record them on disk, so that an interrupted run can be resumed.
func enforceUsage(commands []*cli.Command) {
	for _, c := range commands {
		c.OnUsageError = usageError
		checkInput(c)
		if c.Action == nil {
			c.Action = showSubcommands
		} else {
			journalTransactions(c)
			c.Action = rejectStrayArgs(warnOfIgnoredValues(c.Action), c.ArgsUsage != "")
		}
		enforceUsage(c.Subcommands)
	}
}

// showSubcommands is the action of a command that only groups subcommands. It prints the help if there are no
// arguments, and otherwise reports an unknown command.
func showSubcommands(c *cli.Context) error {
	if !c.Args().Present() {
		return cli.ShowSubcommandHelp(c)
	}
	message := fmt.Sprintf("%s has no command %q.", c.Command.HelpName, c.Args().First())
	if similar := similarCommand(c.Command, c.Args().First()); similar != "" {
		message += fmt.Sprintf(" Did you mean %q?", similar)
	}
	return cli.Exit(message+" See --help.", exitRejected)
}

// rejectStrayArgs wraps action so that it rejects all arguments unless takesArgs is set. It also rejects flags after an
// argument, because the library stops parsing flags there and would silently ignore a --broadcast or --url.
func rejectStrayArgs(action cli.ActionFunc, takesArgs bool) cli.ActionFunc {
	return func(c *cli.Context) error {
		for i, a := range c.Args().Slice() {
			switch {
			case !takesArgs:
				return cli.Exit(fmt.Sprintf("unexpected argument %q: this command only takes flags; see --help", a),
					exitRejected)
			case i > 0 && len(a) > 1 && a[0] == '-':
				return cli.Exit(fmt.Sprintf("flag %s must come before the argument %q", a, c.Args().First()),
					exitRejected)
			}
		}
		return action(c)
	}
}
