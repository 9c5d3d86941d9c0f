package main

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/urfave/cli/v2"
)

// go-ethereum puts its own style of help into the command line library when it is imported. This undoes it.
func init() {
	cli.FlagStringer = flagLine
	cli.HelpFlag = &cli.BoolFlag{Name: "help", Aliases: []string{"h"}, Usage: "show this"}
	cli.VersionFlag = &cli.BoolFlag{Name: "version", Aliases: []string{"v"}, Usage: "print the version"}
}

// placeholder is what a usage calls the flag's value: `FILE`, `HOST:PORT`.
var placeholder = regexp.MustCompile("`([A-Z:]+)`")

// flagLine is a flag's line in --help; the tab aligns.
func flagLine(f cli.Flag) string {
	doc, ok := f.(cli.DocGenerationFlag)
	if !ok {
		return ""
	}
	usage, value := doc.GetUsage(), ""
	if doc.TakesValue() {
		value = "value"
		if named := placeholder.FindStringSubmatch(usage); named != nil {
			value = named[1]
		}
	}
	switch text := doc.GetDefaultText(); text {
	case "", "false", "0", "0s", `"0"`:
	default:
		usage += " (default: " + strings.Trim(text, `"`) + ")"
	}
	if needed, ok := f.(cli.RequiredFlag); ok && needed.IsRequired() {
		usage += " (needed)"
	}
	return cli.FlagNamePrefixer(doc.Names(), value) + "\t" + placeholder.ReplaceAllString(usage, "$1")
}

// misuse answers a wrong flag with one sentence.
func misuse(_ *cli.Context, err error, _ bool) error {
	return cli.Exit(err.Error()+"; see --help", exitRefused)
}

// refuseMisuse lets no command pass over what it was given and does not understand.
func refuseMisuse(commands []*cli.Command) {
	for _, c := range commands {
		c.OnUsageError = misuse
		if c.Action == nil {
			c.Action = pickCommand
		} else {
			journalTransactions(c)
			c.Action = refuseStray(c.Action, c.ArgsUsage != "")
		}
		refuseMisuse(c.Subcommands)
	}
}

// pickCommand is what a command does that has others below it and got none of their names.
func pickCommand(c *cli.Context) error {
	if !c.Args().Present() {
		return cli.ShowSubcommandHelp(c)
	}
	return cli.Exit(fmt.Sprintf("%s has no command %q. %s; see --help", c.Command.HelpName, c.Args().First(),
		cli.SuggestCommand(c.Command.Subcommands, c.Args().First())), exitRefused)
}

// refuseStray refuses arguments of a command that takes none, and flags behind an argument: the library ends the flags
// at the first argument, so a --broadcast or a --url there would count as not given.
func refuseStray(action cli.ActionFunc, takes bool) cli.ActionFunc {
	return func(c *cli.Context) error {
		for i, a := range c.Args().Slice() {
			switch {
			case !takes:
				return cli.Exit(fmt.Sprintf("%q belongs to no flag, and this command takes nothing else; see --help",
					a), exitRefused)
			case i > 0 && len(a) > 1 && a[0] == '-':
				return cli.Exit(fmt.Sprintf("%s stands behind %q: write flags first", a, c.Args().First()), exitRefused)
			}
		}
		return action(c)
	}
}
