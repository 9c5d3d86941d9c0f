package main

import (
	"cmp"
	"io"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/urfave/cli/v2"
)

const (
	// helpWidth is the maximum number of columns in a line of help.
	helpWidth = 100
	// helpIndent precedes every line below a heading.
	helpIndent = "   "
)

// Importing go-ethereum installs its own help style in the command line library, so init replaces that style.
func init() {
	cli.HelpPrinter = printHelp
	cli.FlagStringer = flagLine
	cli.HelpFlag = &cli.BoolFlag{Name: "help", Aliases: []string{"h"}, Usage: "Show help"}
	cli.VersionFlag = &cli.BoolFlag{Name: "version", Aliases: []string{"v"}, Usage: "Print the version"}
}

// commandGroup is a heading in a long list of commands. names lists its commands in order, separated by spaces.
type commandGroup struct{ title, names string }

// commandGroups holds the headings under which the help lists subcommands, for each command that has many. Subcommands
// without a heading are listed last.
var commandGroups = map[string][]commandGroup{
	"espresso": {
		{"Development", "devnet sim"},
		{"Operators and stakers", "keys operator signer delegator"},
		{"Rollups and applications", "rollup client node altda marketplace remote"},
		{"Services that anyone can run", "aggregator slasher cocoa builder preconfer vouchers fund"},
		{"AVS administration", "deploy timelock admin"},
		{"Utilities", "health version completion"},
	},
	"espresso operator": {
		{"Node", "init run doctor report"},
		{"Registration", "register status socket metadata rotate-key contest deregister"},
		{"Stake and rewards", "stake allocations allocate deallocate allocation-delay withdrawal pod rewards"},
		{"Permissions", "admin appointee"},
	},
	"espresso operator pod": {
		{"Setup", "create stake verify submitter"},
		{"Maintenance", "status checkpoint compound consolidate watch"},
		{"Withdrawal", "exit withdraw"},
	},
	"espresso market": {
		{"Status", "show"},
		{"Builder deposits and fees", "deposit leave withdraw settle collect"},
		{"Ordering auctions", "sell bid collect-sale refund"},
	},
}

// printHelp writes the help of an app or a command, wrapped to helpWidth. It ignores the library's template.
func printHelp(w io.Writer, _ string, data any) {
	var text string
	switch data := data.(type) {
	case *cli.App:
		text = helpText(&cli.Command{
			HelpName:    data.HelpName,
			Usage:       data.Usage,
			Description: data.Description,
			Subcommands: data.Commands,
			Flags:       data.Flags,
		})
	case *cli.Command:
		text = helpText(data)
	}
	_, _ = io.WriteString(w, text) // The library's hook cannot return an error.
}

// helpText returns the wrapped help of a command.
func helpText(c *cli.Command) string {
	commands := slices.DeleteFunc(c.VisibleCommands(), func(sub *cli.Command) bool { return sub.Name == "help" })
	usage := c.HelpName + " [options] " + c.ArgsUsage
	if len(commands) > 0 {
		usage = c.HelpName + " COMMAND [options]"
	}
	sections := []string{
		"NAME:\n" + wrapLine(helpIndent, helpIndent, c.HelpName+" - "+c.Usage),
		"USAGE:\n" + formatText(cmp.Or(c.UsageText, usage), false),
	}
	if c.Description != "" {
		sections = append(sections, "DESCRIPTION:\n"+formatText(c.Description, true))
	}
	if len(commands) > 0 {
		sections = append(sections, "COMMANDS:\n"+formatCommands(commands, commandGroups[c.HelpName]))
	}
	var flags []string
	for _, f := range c.VisibleFlags() {
		flags = append(flags, flagLine(f))
	}
	if len(flags) > 0 {
		sections = append(sections, "OPTIONS:\n"+formatTable(helpIndent, flags))
	}
	return strings.Join(sections, "\n")
}

// formatCommands lists commands with their summaries, under the titles of their groups.
func formatCommands(commands []*cli.Command, groups []commandGroup) string {
	row := func(c *cli.Command) string {
		names := slices.DeleteFunc(c.Names(), func(name string) bool { return name == deprecatedAdminName })
		return strings.Join(names, ", ") + "\t" + c.Usage
	}
	var blocks, others []string
	listed := map[string]bool{}
	for _, group := range groups {
		var rows []string
		for name := range strings.FieldsSeq(group.names) {
			if i := slices.IndexFunc(commands, func(c *cli.Command) bool { return c.Name == name }); i >= 0 {
				rows, listed[name] = append(rows, row(commands[i])), true
			}
		}
		blocks = append(blocks, helpIndent+group.title+":\n"+formatTable(helpIndent+"  ", rows))
	}
	for _, c := range commands {
		if !listed[c.Name] {
			others = append(others, row(c))
		}
	}
	if len(groups) == 0 {
		return formatTable(helpIndent, others)
	}
	if len(others) > 0 {
		blocks = append(blocks, helpIndent+"Other:\n"+formatTable(helpIndent+"  ", others))
	}
	return strings.Join(blocks, "\n")
}

// formatTable aligns rows of two columns, which a tab separates, and wraps the second column.
func formatTable(indent string, rows []string) string {
	width := 0
	for _, row := range rows {
		width = max(width, strings.IndexByte(row, '\t')+2)
	}
	var b strings.Builder
	for _, row := range rows {
		name, text, _ := strings.Cut(row, "\t")
		first := indent + name + strings.Repeat(" ", max(0, width-len(name)))
		b.WriteString(wrapLine(first, indent+strings.Repeat(" ", width), text))
	}
	return b.String()
}

// listMarker matches the start of a line that begins an item of a list.
var listMarker = regexp.MustCompile(`^(-|\d+\.) `)

// formatText indents and wraps text. If reflow is set, it first joins the lines of each paragraph. Indented lines and
// list items, such as examples and tables, are never joined to the line before them.
func formatText(text string, reflow bool) string {
	var lines []string
	inParagraph := false
	for line := range strings.SplitSeq(strings.TrimRight(text, " \n"), "\n") {
		prose := line != "" && line[0] != ' ' && !listMarker.MatchString(line)
		if reflow && prose && inParagraph {
			lines[len(lines)-1] += " " + line
		} else {
			lines = append(lines, line)
		}
		inParagraph = prose
	}
	var b strings.Builder
	for _, line := range lines {
		content := strings.TrimLeft(line, " ")
		first := helpIndent + line[:len(line)-len(content)]
		rest := first
		if first != helpIndent || !reflow {
			rest += "    "
		}
		b.WriteString(wrapLine(first, rest, content))
	}
	return b.String()
}

// wrapLine breaks text at spaces into lines of at most helpWidth columns. The first line starts with first and the
// others with rest. A command line is continued with backslashes, so that it can still be pasted into a shell.
func wrapLine(first, rest, text string) string {
	continuation := ""
	if strings.HasPrefix(text, "espresso ") && strings.Contains(text, " --") && first != rest ||
		strings.HasSuffix(text, `\`) {
		continuation = ` \`
	}
	var b strings.Builder
	for prefix := first; ; prefix = rest {
		space, runes := helpWidth-utf8.RuneCountInString(prefix), []rune(text)
		cut := -1
		if len(runes) > space {
			cut = strings.LastIndexByte(string(runes[:max(0, space-len(continuation)+1)]), ' ')
		}
		if cut <= 0 {
			return b.String() + strings.TrimRight(prefix+text, " ") + "\n"
		}
		b.WriteString(prefix + strings.TrimRight(text[:cut], " ") + continuation + "\n")
		text = strings.TrimLeft(text[cut:], " ")
	}
}

// placeholder matches the name that a flag's usage gives to its value, such as `FILE` or `HOST:PORT`.
var placeholder = regexp.MustCompile("`([A-Z:=]+)`")

// flagLine returns a flag's names and its description, separated by a tab.
func flagLine(f cli.Flag) string {
	doc, ok := f.(cli.DocGenerationFlag)
	if !ok {
		return ""
	}
	usage := doc.GetUsage()
	switch text := doc.GetDefaultText(); text {
	case "", "false", "0", "0s", `"0"`:
	default:
		usage += " (default: " + strings.Trim(text, `"`) + ")"
	}
	if required, ok := f.(cli.RequiredFlag); ok && required.IsRequired() {
		usage += " (required)"
	}
	return cli.FlagNamePrefixer(doc.Names(), valueName(doc)) + "\t" + placeholder.ReplaceAllString(usage, "$1")
}

// valueName returns the name of a flag's value: the placeholder in its usage, or otherwise a name for its type. It
// returns "" if the flag takes no value.
func valueName(f cli.DocGenerationFlag) string {
	if !f.TakesValue() {
		return ""
	}
	if named := placeholder.FindStringSubmatch(f.GetUsage()); named != nil {
		return named[1]
	}
	switch f.(type) {
	case *cli.PathFlag:
		return "PATH"
	case *cli.DurationFlag, *durationFlag:
		return "DURATION"
	case *cli.IntFlag, *cli.Int64Flag, *cli.UintFlag, *cli.Uint64Flag, *cli.Float64Flag:
		return "N"
	default:
		return "VALUE"
	}
}
