package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// earlierRelease names the environment variable with the absolute path of an earlier release's binary. If it is set,
// that binary makes the first, interrupted run of every command in TestSpendingCommandsActExactlyOnce. It also records
// the journals of TestCommandsResumeReleasedJournals that are missing.
const earlierRelease = "SPENDING_RELEASE"

// Version 0.3.0 wrote each journal, and was killed after it had sent the command's transaction. There is one for each
// way in which package txplan stores a plan. The journals name the accounts and contracts of this test's chain, so
// delete and record them again if those addresses change.
func TestCommandsResumeReleasedJournals(t *testing.T) {
	t.Parallel()
	w := newSpendingWorld(t, &sharedChain{t: t}, spendingGroup{ownChain: startBridgeChain})
	w.do("marketplace deploy --broadcast $ON")
	for _, row := range []spendingRow{
		{command: "vouchers deposit", args: "$ON --amount 3", after: showing("vouchers show $ON", "deposit of 3 ETH")},
		{command: "marketplace bond", args: "$ON --amount 2", after: showing("marketplace status $ON", "bond  2 ETH")},
		{command: "rollup attesters replace", args: "--contract $BRIDGE --l1-rpc $RPC $KEY $SET"},
		{command: "steward eject", args: "$ON --reason offline --operator " + w.address().Hex(),
			before: func(w *spendingWorld) { w.use(w.l1.Account(0).Key) }},
	} {
		if row.before != nil {
			row.before(w)
		}
		w.startCounting()
		w.restoreJournal(row)
		out := w.do(row.command + " --broadcast " + row.args)
		sent := w.l1Link.nonce(w, w.address()) - w.l1Link.firstNonce
		if sent != 1 || !strings.Contains(out, "not sending again") {
			t.Fatalf("%s was not resumed, and the account executed %d transactions:\n%s", row.command, sent, out)
		}
		if row.after != nil {
			row.after(w)
		}
	}
}

// restoreJournal gives the account the journal in which the released binary left the command unfinished.
func (w *spendingWorld) restoreJournal(row spendingRow) {
	journal := fmt.Sprintf("espresso-journal/%d-%s.json", w.l1.ChainID(), w.address())
	fixture := filepath.Join("testdata", "interrupted-0.3.0", strings.ReplaceAll(row.command, " ", "-")+".json")
	raw, err := os.ReadFile(fixture)
	if err == nil || os.Getenv(earlierRelease) == "" {
		w.check(err)
		w.write(journal, string(raw))
		return
	}
	w.l1Link.misbehave(1)
	w.binary = os.Getenv(earlierRelease)
	out, err := w.runRow(row, "--broadcast", false)
	if w.binary = ""; !w.wasInterrupted() {
		w.t.Fatalf("%s was not interrupted: %v\n%s", row.command, err, out)
	}
	w.check(os.MkdirAll(filepath.Dir(fixture), 0o755))
	w.check(os.WriteFile(fixture, []byte(w.read(journal)), 0o644))
}
