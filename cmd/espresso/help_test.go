package main

import (
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/urfave/cli/v2"
)

func TestHelpOfEveryCommandFitsTheWidth(t *testing.T) {
	var check func(path string, commands []*cli.Command)
	check = func(path string, commands []*cli.Command) {
		out, code := runLine(t, path+" --help")
		if code != 0 || !strings.HasPrefix(out, "NAME:\n   espresso"+path+" - ") {
			t.Errorf("espresso%s --help: exit code %d:\n%s", path, code, out)
		}
		for line := range strings.SplitSeq(out, "\n") {
			if utf8.RuneCountInString(line) > helpWidth {
				t.Errorf("espresso%s --help: line is too wide: %s", path, line)
			}
		}
		for _, c := range commands {
			if !c.Hidden {
				check(path+" "+c.Name, c.Subcommands)
			}
		}
	}
	check("", newApp().Commands)
}

func TestHelpGroupsNameExistingCommands(t *testing.T) {
	for path, groups := range commandGroups {
		parent := &cli.Command{Subcommands: newApp().Commands}
		for _, name := range strings.Fields(path)[1:] {
			parent = parent.Command(name)
		}
		out, _ := runLine(t, strings.TrimPrefix(path, "espresso")+" --help")
		for _, group := range groups {
			if !strings.Contains(out, "\n   "+group.title+":\n") {
				t.Errorf("%s --help lacks the group %q", path, group.title)
			}
			for name := range strings.FieldsSeq(group.names) {
				if parent.Command(name) == nil {
					t.Errorf("%s has no command %q", path, name)
				}
			}
		}
	}
}

func TestHelpNamesFlagValuesAndDefaults(t *testing.T) {
	for line, wants := range map[string][]string{
		"client watch --help":  {"\n   --timeout DURATION ", "(default: 10s)\n"},
		"client submit --help": {"(required)\n"},
		"signer run --help":    {"\n   --listen HOST:PORT "},
	} {
		out, _ := runLine(t, line)
		for _, want := range wants {
			if !strings.Contains(out, want) {
				t.Errorf("espresso %s lacks %q:\n%s", line, want, out)
			}
		}
	}
}

func TestFormatTextJoinsParagraphsAndContinuesExamples(t *testing.T) {
	long := strings.Repeat("x", 80)
	got := formatText("One\ntwo.\n\n  a  b\n  espresso run --first "+long+" --second\n- item", true)
	want := "   One two.\n\n     a  b\n     espresso run --first \\\n         " + long + " --second\n   - item\n"
	if got != want {
		t.Fatalf("got:\n%s\nwant:\n%s", got, want)
	}
}
