package main

import (
	"flag"
	"io"
	"maps"
	"slices"

	"github.com/urfave/cli/v2"
)

// warnOfIgnoredValues wraps action so that it warns about each flag that has a value which the command does not use.
// This is not an error, because scripts rely on overriding a flag by appending it. The warnings omit the values,
// because a URL can contain a password.
func warnOfIgnoredValues(action cli.ActionFunc) cli.ActionFunc {
	return func(c *cli.Context) error {
		lineage := c.Lineage()
		given := givenValues(c.Command, lineage[1].Args().Tail())
		for _, f := range c.Command.Flags {
			name := f.Names()[0]
			if !repeats(f) && len(slices.Compact(given[name])) > 1 {
				note(c, "warning: --%s takes one value, so only the last one is used\n", name)
			}
		}
		// A subcommand's flag hides its parent's flag of the same name.
		for i := 1; i+1 < len(lineage) && lineage[i+1].Command != nil; i++ {
			given := givenValues(lineage[i].Command, lineage[i+1].Args().Tail())
			for _, name := range slices.Sorted(maps.Keys(given)) {
				if definesFlag(c.Command, name) {
					note(c, "warning: --%s is ignored before %q; put it after the command\n", name, c.Command.Name)
				}
			}
		}
		return action(c)
	}
}

// givenValues returns every value that words give to the command's flags, by the first name of each flag.
func givenValues(command *cli.Command, words []string) map[string][]string {
	values, set := map[string][]string{}, flag.NewFlagSet(command.Name, flag.ContinueOnError)
	set.SetOutput(io.Discard)
	for _, f := range command.Flags {
		names, define := f.Names(), set.Func
		if _, isBool := f.(*cli.BoolFlag); isBool {
			define = set.BoolFunc
		}
		for _, name := range names {
			define(name, "", func(value string) error {
				values[names[0]] = append(values[names[0]], value)
				return nil
			})
		}
	}
	_ = set.Parse(words) // The command line library has already accepted these words.
	return values
}
