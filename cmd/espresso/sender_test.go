package main

import (
	"flag"
	"io"
	"os"
	"strings"
	"testing"

	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/contracts/bindings"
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
	const builder = checksummed
	first := action("--rpc a --amount 1 --builder " + builder)
	same := action("--json --rpc b --max-fee 9 --builder " + strings.ToLower(builder) + " --amount 01.0")
	if same != first {
		t.Errorf("%q differs from %q", same, first)
	}
	if other := action("--rpc a --amount 10 --builder " + builder); other == first {
		t.Errorf("two amounts have the action %q", first)
	}
}

func TestInterruptedActionIsNotResumedForADifferentContract(t *testing.T) {
	t.Parallel()
	w := newSpendingWorld(t, &sharedChain{t: t}, spendingGroup{})
	other := *w.d
	escrow, tx, _, err := bindings.DeployBuilderEscrow(w.transactor(), w.l1.Client(), other.LightClient,
		other.EspressoAVS, spendingNotice)
	w.mined(tx, err)
	other.Escrow = escrow
	w.check(other.Save(w.path("other.json")))
	const onOther = "--rpc $RPC --deployment @other.json $KEY"

	w.startCounting()
	w.l1Link.misbehave(1)
	row := spendingRow{command: "market deposit", args: "$ON --amount 3"}
	if out, err := w.runRow(row, "--broadcast", false); err == nil {
		t.Fatalf("the first run was not interrupted:\n%s", out)
	}
	w.do("market deposit --broadcast --amount 3 " + onOther)
	w.shows("market show "+onOther, "deposit  3 ETH")
	w.shows("market deposit --broadcast --amount 3 $ON", "not sending again")
	w.shows("market show $ON", "deposit  3 ETH")
}

func TestActionIgnoresTheOrderOfARepeatedFlag(t *testing.T) {
	action := func(flags string) (got string) {
		app := newApp()
		app.Command("operator").Command("pod").Command("exit").Action = func(c *cli.Context) error {
			got = actionOf(c)
			return nil
		}
		if err := app.Run(strings.Fields("espresso operator pod exit --rpc a --deployment d " + flags)); err != nil {
			t.Fatal(err)
		}
		return got
	}
	first, second := strings.Repeat("a", 96), strings.Repeat("b", 96)
	want := action("--validator " + first + " --validator " + second)
	if got := action("--validator 0x" + second + " --validator " + first); got != want {
		t.Errorf("%q differs from %q", got, want)
	}
}

func TestJournalFallsBackToTheWorkingDirectory(t *testing.T) {
	t.Chdir(t.TempDir())
	t.Setenv("XDG_STATE_HOME", "")
	t.Setenv("HOME", os.DevNull) // not even root can create a directory there
	app := newApp()
	app.ErrWriter = io.Discard
	dir, err := journalDir(cli.NewContext(app, flag.NewFlagSet("", flag.ContinueOnError), nil))
	if _, statErr := os.Stat(dir); err != nil || statErr != nil || dir != "espresso-journal" {
		t.Fatalf("the journal is in %q: %v, %v", dir, err, statErr)
	}
}
