package main

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/compat"
	"github.com/espresso-avs/espresso/internal/testutil/doccheck"
)

// referenceEntry is a command with its full name, such as "operator pod exit".
type referenceEntry struct {
	*cli.Command
	path string
}

// referenceEntries returns the visible commands among the given ones, each followed by its subcommands.
func referenceEntries(prefix string, commands ...*cli.Command) (entries []referenceEntry) {
	for _, c := range commands {
		if !c.Hidden && c.Name != "help" {
			entries = append(entries, referenceEntry{c, prefix + c.Name})
			entries = append(entries, referenceEntries(prefix+c.Name+" ", c.Subcommands...)...)
		}
	}
	return entries
}

// codeSpanOrMarkup matches a code span, or a character that Markdown would interpret.
var codeSpanOrMarkup = regexp.MustCompile("`[^`]*`|[<*]")

func escapeMarkdown(text string) string {
	return codeSpanOrMarkup.ReplaceAllStringFunc(text, func(match string) string {
		if len(match) == 1 {
			return `\` + match
		}
		return match
	})
}

// flagMarkdown returns a flag's help. It returns the note of a required flag separately, because commands that share a
// flag can differ in that.
func flagMarkdown(f cli.Flag) (text, required string) {
	names, usage, _ := strings.Cut(flagLine(f), "\t")
	common := strings.TrimSuffix(usage, " (required)")
	return "`" + names + "`: " + escapeMarkdown(common), usage[len(common):]
}

// sharedFlagTexts returns the most common help of each flag name, if at least five commands have exactly that help.
func sharedFlagTexts(entries []referenceEntry) map[string]string {
	uses, shared := map[string]int{}, map[string]string{}
	for _, c := range entries {
		for _, f := range c.VisibleFlags() {
			text, _ := flagMarkdown(f)
			uses[text]++
			if name := f.Names()[0]; uses[text] >= 5 && uses[text] > uses[shared[name]] {
				shared[name] = text
			}
		}
	}
	return shared
}

// descriptionMarkdown converts a command's description. Its indented lines, such as examples, become code blocks.
func descriptionMarkdown(description string) string {
	text, inCode := "", false
	for line := range strings.SplitSeq(formatText(description, true), "\n") {
		line = strings.TrimPrefix(line, helpIndent)
		indented := strings.HasPrefix(line, " ")
		if indented && !inCode {
			text += "```text\n"
		} else if inCode && !indented {
			text += "```\n"
		}
		if inCode = indented; !inCode {
			line = escapeMarkdown(line)
		}
		text += strings.TrimPrefix(line, "  ") + "\n"
	}
	return text
}

// markdown returns the command's section of the reference, which only names the shared flags.
func (c referenceEntry) markdown(shared map[string]string) string {
	parts := []string{"## espresso " + c.path, escapeMarkdown(c.Usage) + "."}
	if len(c.Aliases) > 0 {
		parts[1] += " Also called `" + strings.Join(c.Aliases, "`, `") + "`."
	}
	if c.UsageText != "" || c.ArgsUsage != "" {
		parts = append(parts, "```text\n"+cmp.Or(c.UsageText, "espresso "+c.path+" [options] "+c.ArgsUsage)+"\n```")
	}
	var flags string
	var names []string
	for _, f := range c.VisibleFlags() {
		if text, required := flagMarkdown(f); text == shared[f.Names()[0]] {
			names = append(names, "`--"+f.Names()[0]+"`"+required)
		} else {
			flags += doccheck.ListItem(text + required)
		}
	}
	if len(names) > 0 {
		flags += doccheck.ListItem("[Shared flags](../commands.md#shared-flags): " + strings.Join(names, ", "))
	}
	section := ""
	for _, part := range append(parts, descriptionMarkdown(c.Description), flags) {
		if part = strings.TrimSpace(part); part != "" {
			section += "\n" + part + "\n"
		}
	}
	return section
}

func TestCommandReferenceIsCurrent(t *testing.T) {
	const dir = "../../docs/reference/commands"
	entries := referenceEntries("", newApp().Commands...)
	shared, pages := sharedFlagTexts(entries), map[string]string{}
	index := doccheck.Generated + "# Commands\n\nEach page has the help of a command and of its subcommands, " +
		"which `--help` also prints.\n\n"
	for _, c := range entries {
		if _, code := runLine(t, c.path+" --help"); code != 0 {
			t.Errorf("%s --help exits with %d", c.path, code)
		}
		file := filepath.Join(dir, strings.Fields(c.path)[0]+".md")
		if c.path == c.Name {
			index += doccheck.ListItem(fmt.Sprintf("[`%[1]s`](commands/%[1]s.md): %s", c.Name, c.Usage))
			pages[file] = doccheck.Generated + "# Command reference: " + c.Name + "\n"
		}
		pages[file] += c.markdown(shared)
	}
	index += "\n## Shared flags\n\nA command's section lists which of these flags it takes. " +
		"The [guide](../running/flags.md) explains how to use them.\n\n"
	for _, name := range slices.Sorted(maps.Keys(shared)) {
		index += doccheck.ListItem(shared[name])
	}
	doccheck.Compare(t, dir+".md", index)
	for file, page := range pages {
		doccheck.Compare(t, file, page)
	}
	existing, _ := filepath.Glob(dir + "/*.md")
	for _, file := range existing {
		if pages[file] == "" && (!compat.Updating() || os.Remove(file) != nil) {
			t.Errorf("%s describes no visible command: run `make reference`", file)
		}
	}
}

func TestCommandReferenceOnlySharesFlagsWithTheSameHelp(t *testing.T) {
	command := func(usage string, required bool) *cli.Command {
		flag := &cli.StringFlag{Name: "rpc", Usage: usage, Required: required}
		return &cli.Command{Name: "x", Flags: []cli.Flag{flag}}
	}
	commands := slices.Repeat([]*cli.Command{command("Ethereum", false)}, 5)
	entries := referenceEntries("", append(commands, command("Ethereum", true), command("A <rollup>", false))...)
	for i, want := range map[int]string{0: "): `--rpc`\n", 5: "): `--rpc` (required)\n", 6: "`: A \\<rollup>\n"} {
		if got := entries[i].markdown(sharedFlagTexts(entries)); !strings.HasSuffix(got, want) {
			t.Errorf("section %d does not end with %q:\n%s", i, want, got)
		}
	}
}
