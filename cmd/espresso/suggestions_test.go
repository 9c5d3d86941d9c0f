package main

import (
	"errors"
	"fmt"
	"io"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/urfave/cli/v2"
)

// A command that leaves out required flags on purpose must show that with an ellipsis (…).
func TestSuggestedCommandsParse(t *testing.T) {
	app, counts := newApp(), map[string]int{}
	for path, text := range userTexts(t) {
		for _, s := range findSuggestions(app, text) {
			counts[strings.Split(path, "/")[0]]++
			if err := s.parse(); err != nil {
				t.Errorf("%s: espresso %s: %v", path, strings.Join(s.words, " "), err)
			}
		}
	}
	t.Log(counts)
	for _, source := range []string{"README.md", "docs", "cmd", "avs", "operator", "internal", "config-files"} {
		if counts[source] == 0 {
			t.Errorf("found no command in %s", source)
		}
	}
}

func TestSuggestionCheckReportsEachKindOfMistake(t *testing.T) {
	for text, want := range map[string]string{
		"mono('espresso client submit --namespace 42 hello')":       "unexpected argument",
		"Run `espresso client\nsend`.":                              "has no command",
		"    espresso clint submit":                                 "has no command",
		"Run `espresso client submit --text hi`.":                   `"namespace" not set`,
		"espresso client submit --namespace 42":                     "exactly one of",
		"espresso devnet \\\n  --for 5":                             "invalid value",
		"on=(--nosuch 1)\nx=$(espresso devnet \"${on[@]}\" | head)": "not defined: -nosuch",
		"$ espresso slasher verify":                                 "missing argument",
		"then run: espresso client get block 1 --json":              "must come before",
		"espresso client get block":                                 "wrong number of arguments",
	} {
		found := findSuggestions(newApp(), text)
		if len(found) != 1 {
			t.Errorf("%q: found %v", text, found)
		} else if err := found[0].parse(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %q", text, err, want)
		}
	}
}

// unknownValue matches a word that stands for a value: a name in capitals, a variable, a format verb or an ellipsis.
var unknownValue = regexp.MustCompile(`^[A-Z][A-Z_:]*$|[$%…<]|\.\.\.`)

// arguments fills in the suggestion's placeholders. It also reports whether the line claims to be complete.
func (s suggestion) arguments(at *cli.Command) (args []string, complete bool) {
	hasValue, abridged := false, false
	for i := 0; i < len(s.words); i++ {
		word := s.words[i]
		switch f := flagOf(at, word); {
		case at.Command(word) != nil:
			at, args = at.Command(word), append(args, word)
		case f != nil && f.TakesValue() && !strings.Contains(word, "="):
			value := "0" // This is valid for every type of flag.
			if i+1 < len(s.words) && !strings.HasPrefix(s.words[i+1], "--") {
				if i, hasValue = i+1, true; !unknownValue.MatchString(s.words[i]) {
					value = s.words[i]
				}
			} else if !s.inline {
				return append(args, word), true // The parser reports the missing value.
			}
			args = append(args, word, value)
		case word == "…" || at.ArgsUsage == "" && strings.ContainsAny(word, "$%"):
			if abridged = true; len(at.Subcommands) > 0 && len(at.Flags) == 0 {
				return args, false // The subcommand is unknown, and so are its flags.
			}
		default:
			args = append(args, word)
		}
	}
	return args, !abridged && (hasValue || !s.inline)
}

// parse gives the suggestion to the real parser, with actions that only check their arguments.
func (s suggestion) parse() error {
	app := newApp()
	app.Writer, app.ErrWriter = io.Discard, io.Discard
	args, complete := s.arguments(&cli.Command{Subcommands: app.Commands})
	walkCommands("", app.Commands, func(name string, command *cli.Command) {
		check := func(c *cli.Context) error { return checkSuggestedArguments(name, c) }
		if !complete {
			check = func(*cli.Context) error { return nil }
			for _, f := range command.Flags {
				reflect.ValueOf(f).Elem().FieldByName("Required").SetBool(false)
			}
		}
		command.Before, command.Action = nil, rejectStrayArgs(check, command.ArgsUsage != "")
		if len(command.Subcommands) > 0 {
			command.Action = showSubcommands
		}
	})
	return app.Run(append([]string{"espresso"}, args...))
}

// checkSuggestedArguments checks the requirements that commands enforce in their actions, and not through the parser.
func checkSuggestedArguments(name string, c *cli.Context) error {
	switch usage := c.Command.ArgsUsage; {
	case usage != "" && usage[0] != '[' && !c.Args().Present():
		return fmt.Errorf("missing argument %s", usage)
	case name == "client get" && !strings.Contains(c.Args().First(), "|"):
		_, err := pathOf(c.Args().Slice())
		return err
	case name == "client submit" && !slices.ContainsFunc([]string{"payload", "text", "file"}, c.IsSet):
		return errors.New("needs exactly one of --payload, --text and --file")
	}
	return nil
}
