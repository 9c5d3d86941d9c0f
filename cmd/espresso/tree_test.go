package main

import (
	"io"
	"strings"
	"testing"

	"github.com/urfave/cli/v2"
)

func TestRenamedCommandsKeepTheirJournalAction(t *testing.T) {
	const deposit, a = `market deposit --amount="2"`, "aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa"
	const eject = `steward eject --operator="` + a + `" --reason="b"`
	for line, want := range map[string]string{
		"market deposit --amount 2":                deposit,
		"builder escrow deposit --amount 2":        deposit,
		"steward eject --reason b --operator " + a: eject,
		"admin eject --reason b --operator " + a:   eject,
	} {
		app, got := newApp(), ""
		walkCommands("", app.Commands, func(_ string, c *cli.Command) {
			c.Action = func(c *cli.Context) error { got = actionOf(c); return nil }
		})
		if err := app.Run(strings.Fields("espresso " + line + " --rpc r --deployment d")); err != nil || got != want {
			t.Errorf("%s: got the action %q and the error %v, want %q", line, got, err, want)
		}
	}
}

func TestDeprecatedCommandsAreHiddenAndNameTheirReplacement(t *testing.T) {
	for _, words := range [][]string{{"--help"}, {"__complete", ""}} {
		out, _ := runWords(t, words...)
		for word := range strings.FieldsSeq(out) {
			if word == "market" || word == deprecatedAdminName {
				t.Errorf("%q lists %s", words, word)
			}
		}
	}
	for line, want := range map[string]string{
		"market sell":    `deprecated. Use "espresso marketplace"`,
		"market deposit": `deprecated. Use "espresso builder escrow deposit"`,
		"steward eject":  "espresso admin eject",
	} {
		if out, code := runLine(t, line+" --help"); code != 0 || !strings.Contains(out, want) {
			t.Errorf("%s --help exits with %d, and should contain %q:\n%s", line, code, want, out)
		}
	}
}

func TestShowAndStatusAreSynonyms(t *testing.T) {
	walkCommands("", newApp().Commands, func(name string, c *cli.Command) {
		if c.Command("show") != c.Command("status") {
			t.Errorf("%[1]s show and %[1]s status differ", name)
		}
	})
}

func TestUnknownCommandSuggestsOnlySimilarVisibleCommands(t *testing.T) {
	for line, want := range map[string]string{
		"operator regsiter": `"regsiter". Did you mean "register"? See`,
		"markt":             `"markt". Did you mean "marketplace"? See`,
		"stewart":           `"stewart". Did you mean "admin"? See`,
		"client show":       `"show". See --help.`,
	} {
		app := newApp()
		app.Writer = io.Discard
		if err := app.Run(strings.Fields("espresso " + line)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %s", line, err, want)
		}
	}
}
