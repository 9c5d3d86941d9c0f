package main

import (
	"slices"

	"github.com/urfave/cli/v2"
)

// delegatorCommand offers the operator's reward commands to stakers, with flags that are named for them.
func delegatorCommand() *cli.Command {
	commands := earnerCommands()
	for _, command := range commands {
		command.Flags = slices.DeleteFunc(command.Flags, func(f cli.Flag) bool {
			return slices.Contains([]string{"operator", "strategy", "ecdsa-keystore"}, f.Names()[0])
		})
		command.Flags = append(command.Flags,
			&cli.PathFlag{Name: "ecdsa-keystore", Usage: "Keystore `FILE` of the delegator or its claimer"},
			// The alias is needed because the code that is shared with the operator's commands reads this flag as
			// "operator".
			&cli.StringFlag{Name: "earner", Aliases: []string{"operator"},
				Usage: "The delegator's own `ADDRESS` (default: the account that signs)"})
	}
	return &cli.Command{
		Name: "delegator", Usage: "Manage a delegator's rewards",
		Subcommands: []*cli.Command{{
			Name: "rewards", Usage: "Show and claim a delegator's rewards", Description: rewardsHelp,
			Subcommands: commands,
		}},
	}
}
