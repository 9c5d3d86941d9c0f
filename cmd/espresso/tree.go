package main

import (
	"slices"
	"strings"

	"github.com/urfave/cli/v2"
	"github.com/xrash/smetrics"
)

// commandTree returns the top-level commands.
func commandTree() []*cli.Command {
	operator := operatorCommand()
	operator.Subcommands = append(operator.Subcommands, registerCommands()...)
	operator.Subcommands = append(operator.Subcommands, initVaultCommand(), doctorCommand(), reportCommand(),
		acknowledgeCommand(), approveResumeCommand())
	builder := builderCommand()
	builder.Subcommands = append(builder.Subcommands, escrowCommand())
	commands := []*cli.Command{
		devnetCommand(), simCommand(),
		keysCommand(), operator, signerCommand(), delegatorCommand(),
		rollupCommand(), clientCommand(), nodeCommand(), altDACommand(), marketplaceCommand(), remoteCommand(),
		aggregatorCommand(), slasherCommand(), cocoaCommand(), builder, preconferCommand(), vouchersCommand(),
		fundCommand(),
		deployCommand(), timelockCommand(), stewardCommand(),
		healthCommand(), versionCommand(), completionCommand(),
		deprecatedMarketCommand(),
	}
	addSynonyms(commands)
	return commands
}

// escrowSubcommands are the subcommands of the deprecated "market" that have moved to "builder escrow".
var escrowSubcommands = []string{"show", "deposit", "leave", "withdraw", "settle", "collect"}

func escrowCommand() *cli.Command {
	return &cli.Command{
		Name:  "escrow",
		Usage: "Manage the deposit that backs a builder's offers, and the fees that it pays",
		Description: "A builder pays a leader a fee to propose its payload, from a deposit on Ethereum. The fee is " +
			"unsecured until it is settled, because a builder can empty that deposit without notice. See " +
			"docs/markets/builders.md.\n\nEvery command is a dry run unless --broadcast is given.",
		Subcommands: slices.DeleteFunc(marketCommand().Subcommands, func(c *cli.Command) bool {
			return !slices.Contains(escrowSubcommands, c.Name)
		}),
	}
}

// deprecatedMarketCommand returns "market" as a hidden command. The help of each subcommand names its replacement.
func deprecatedMarketCommand() *cli.Command {
	market := marketCommand()
	market.Hidden = true
	for _, c := range market.Subcommands {
		replacement := "marketplace"
		if slices.Contains(escrowSubcommands, c.Name) {
			replacement = "builder escrow " + c.Name
		}
		c.Description = `This command is deprecated. Use "espresso ` + replacement + `".`
	}
	return market
}

// deprecatedAdminName is an alias of "admin" that the help does not list.
const deprecatedAdminName = "steward"

// releasedName returns the name under which a command was first released, such as "steward eject" for "admin eject".
// Transaction journals store that name, so that a run can be resumed under either name and by another release.
func releasedName(command string) string {
	for current, released := range map[string]string{"admin ": "steward ", "builder escrow ": "market "} {
		if rest, ok := strings.CutPrefix(command, current); ok {
			return released + rest
		}
	}
	return command
}

// addSynonyms lets users type "status" for every command that is named "show", and the reverse.
func addSynonyms(commands []*cli.Command) {
	for _, c := range commands {
		switch c.Name {
		case "show":
			c.Aliases = append(c.Aliases, "status")
		case "status":
			c.Aliases = append(c.Aliases, "show")
		}
		addSynonyms(c.Subcommands)
	}
}

// similarCommand returns the name of the visible subcommand that the user probably meant, or "" if none is similar.
func similarCommand(parent *cli.Command, typed string) (name string) {
	best := 0.8 // The similarity of unrelated words, such as "status" and "settle", is lower.
	for _, c := range parent.VisibleCommands() {
		for _, spelling := range c.Names() {
			if similarity := smetrics.JaroWinkler(spelling, typed, 0.7, 4); similarity > best && c.Name != "help" {
				best, name = similarity, c.Name
			}
		}
	}
	return name
}
