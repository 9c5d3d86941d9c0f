package main

import (
	"strings"
	"testing"

	"github.com/urfave/cli/v2"
)

func TestActionIgnoresSpellingAndTransportFlags(t *testing.T) {
	action := func(flags string) (got string) {
		app := newApp()
		app.Command("market").Command("deposit").Action = func(c *cli.Context) error {
			got = actionOf(c)
			return nil
		}
		if err := app.Run(strings.Fields("espresso market deposit --deployment d " + flags)); err != nil {
			t.Fatal(err)
		}
		return got
	}
	const builder = "0xAbCdEf0000000000000000000000000000000001"
	first := action("--rpc a --amount 1 --builder " + builder)
	same := action("--json --rpc b --max-fee 9 --builder " + strings.ToLower(builder) + " --amount 01.0")
	if same != first {
		t.Errorf("%q differs from %q", same, first)
	}
	if other := action("--rpc a --amount 10 --builder " + builder); other == first {
		t.Errorf("two amounts have the action %q", first)
	}
}
