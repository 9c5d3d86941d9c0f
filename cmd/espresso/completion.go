package main

import (
	"embed"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/urfave/cli/v2"
)

//go:embed completion
var completions embed.FS

func completionCommand() *cli.Command {
	shell := func(name string) *cli.Command {
		return &cli.Command{Name: name, Usage: "Print the completion script for " + name,
			Action: func(c *cli.Context) error {
				script, err := completions.ReadFile("completion/" + name)
				if err != nil {
					return err
				}
				_, err = c.App.Writer.Write(script)
				return err
			}}
	}
	return &cli.Command{Name: "completion", Usage: "Print a shell completion script",
		Description: "The first lines of each script explain where to install it. To enable completion in the " +
			"current bash session, run:\n\n  source <(espresso completion bash)",
		Subcommands: []*cli.Command{shell("bash"), shell("zsh"), shell("fish")}}
}

// wordsCommand returns the hidden command that the completion scripts call. It prints one candidate per line, followed
// by a tab and its description. The library's own completion is not used, because it runs the line that is being typed
// and relies on an extra flag to keep the command from acting.
func wordsCommand(commands []*cli.Command, flags []cli.Flag) *cli.Command {
	root := &cli.Command{Subcommands: commands, Flags: flags}
	return &cli.Command{Name: "__complete", Hidden: true, HideHelp: true, SkipFlagParsing: true,
		Action: func(c *cli.Context) error { return complete(c.App.Writer, root, c.Args().Slice()) }}
}

// complete writes the shell completions for the last word of a command line. It writes nothing for a flag's value, so
// that the shell offers file names.
func complete(out io.Writer, at *cli.Command, words []string) error {
	if len(words) == 0 {
		return nil
	}
	typed, last := words[:len(words)-1], words[len(words)-1]
	for i := 0; i < len(typed); i++ {
		word := typed[i]
		if f := flagOf(at, word); f != nil && f.TakesValue() && !strings.Contains(word, "=") {
			if i++; i == len(typed) {
				return nil // The last word is this flag's value.
			}
		} else if next := at.Command(word); next != nil {
			at = next
		}
	}
	if strings.HasPrefix(last, "-") {
		return completeFlag(out, at, typed, last)
	}
	for _, c := range at.VisibleCommands() {
		if strings.HasPrefix(c.Name, last) {
			if _, err := fmt.Fprintf(out, "%s\t%s\n", c.Name, c.Usage); err != nil {
				return err
			}
		}
	}
	return nil
}

func completeFlag(out io.Writer, at *cli.Command, typed []string, last string) error {
	for _, f := range append(at.VisibleFlags(), cli.HelpFlag) {
		name := "--" + f.Names()[0]
		doc, ok := f.(cli.DocGenerationFlag)
		if !ok || !strings.HasPrefix(name, last) || slices.Contains(typed, name) && !repeats(f) {
			continue
		}
		if _, err := fmt.Fprintf(out, "%s\t%s\n", name, strings.ReplaceAll(doc.GetUsage(), "`", "")); err != nil {
			return err
		}
	}
	return nil
}

func repeats(f cli.Flag) bool {
	many, ok := f.(cli.DocGenerationSliceFlag)
	return ok && many.IsSliceFlag()
}

// flagOf returns the flag that word names as --name, -name or --name=value, or nil if there is none.
func flagOf(c *cli.Command, word string) cli.DocGenerationFlag {
	name, _, _ := strings.Cut(strings.TrimLeft(word, "-"), "=")
	for _, f := range c.Flags {
		if doc, ok := f.(cli.DocGenerationFlag); ok && word != name && slices.Contains(f.Names(), name) {
			return doc
		}
	}
	return nil
}
