package main

import (
	"context"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// spendingGroup is a sequence of commands that send transactions, in which each one creates the state that the next one
// needs.
type spendingGroup struct {
	name string
	// ownChain starts an L1 chain for commands that cannot share one with other tests. It writes @deployment.json if
	// the commands need that.
	ownChain func(w *spendingWorld) *devl1.L1
	rows     []spendingRow
}

// spendingRow is the test case for one command that takes --broadcast.
type spendingRow struct {
	command string
	// args are the command's arguments. They may contain @file for a file in the test's directory, and $NAME for a
	// variable of spendingWorld.vars.
	args   string
	before func(w *spendingWorld)
	// transactions is how many the command sends. 0 means 1. See also noTransactions and anyTransactions.
	transactions int
	// delay is a number of blocks that are mined after the first transaction, for a command that waits for them.
	delay int
	// onRollup means that the first transaction goes to the rollup instead of Ethereum.
	onRollup bool
	// forces means that the command also executes one transaction on the rollup through Ethereum.
	forces bool
	// service is set for a command that runs until it is stopped.
	service *spendingService
	// after checks the effect, in addition to the checks on the account's transactions.
	after func(w *spendingWorld)
}

const (
	noTransactions  = -1
	anyTransactions = -2 // any number, provided that no two are equal
)

// spendingTable has a row for every command that takes --broadcast. Other files add groups with registerSpending.
var spendingTable = []spendingGroup{networkSpending(), operatorSpending(), marketSpending(), rollupSpending()}

func registerSpending(groups ...spendingGroup) { spendingTable = append(spendingTable, groups...) }

// walkCommands calls visit for every command, with its name as a user types it.
func walkCommands(prefix string, commands []*cli.Command, visit func(name string, c *cli.Command)) {
	for _, c := range commands {
		name := strings.TrimSpace(prefix + " " + c.Name)
		visit(name, c)
		walkCommands(name, c.Subcommands, visit)
	}
}

func TestEveryCommandPrintsItsHelp(t *testing.T) {
	walkCommands("", newApp().Commands, func(name string, c *cli.Command) {
		out, code := runLine(t, name+" --help")
		if code != 0 || !c.Hidden && !strings.Contains(strings.Join(strings.Fields(out), " "), c.Usage) {
			t.Errorf("%s --help exits with %d and prints:\n%s", name, code, out)
		}
	})
}

func TestSpendingTableHasEveryCommand(t *testing.T) {
	missing := map[string]bool{}
	walkCommands("", newApp().Commands, func(name string, c *cli.Command) {
		if definesFlag(c, "broadcast") {
			missing[releasedName(name)] = true
		}
	})
	for _, group := range spendingTable {
		for _, row := range group.rows {
			delete(missing, row.command)
		}
	}
	if len(missing) > 0 {
		t.Errorf("these commands take --broadcast and have no row in spendingTable: %q",
			slices.Sorted(maps.Keys(missing)))
	}
}

// Each command runs as a dry run, as an export, from an account without ETH, and then with a tip that no block accepts.
// From there on it is interrupted after each transaction that it sends and started again, until it succeeds. The
// executed transactions must be the exported ones.
func TestSpendingCommandsActExactlyOnce(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	shared := &sharedChain{t: t}
	for _, group := range spendingTable {
		t.Run(group.name, func(t *testing.T) {
			w := newSpendingWorld(t, shared, group)
			for i, row := range group.rows {
				unfunded := i == 0 || testsize.Full()
				if !t.Run(row.command, func(t *testing.T) { w.in(t, func() { w.exercise(row, unfunded) }) }) {
					return // the following commands depend on this one
				}
			}
		})
	}
}

// exercise tests one command. If unfunded is set, it also runs the command from an account without ETH.
func (w *spendingWorld) exercise(row spendingRow, unfunded bool) {
	if row.before != nil {
		row.before(w)
	}
	w.startCounting()
	if out, err := w.runRow(row, "", false); err != nil || w.sent() > 0 {
		w.t.Fatalf("the dry run sent %d transactions: %v\n%s", w.sent(), err, out)
	}
	if row.transactions == noTransactions {
		if out, err := w.runRow(row, "--broadcast", false); err != nil || w.sent() > 0 {
			w.t.Fatalf("sent %d transactions: %v\n%s", w.sent(), err, out)
		}
		return
	}
	exported := w.export(row)
	if unfunded {
		w.failWithoutEther(row)
	}
	w.startCounting()
	w.completeDespiteInterruptions(row)
	if row.forces {
		w.rollupLink.set(func() { w.rollupLink.firstNonce++ })
	}
	w.checkTransactions(row)
	w.compareWithExport(row, exported)
	if row.after != nil {
		row.after(w)
	}
}

func (w *spendingWorld) failWithoutEther(row spendingRow) {
	link := w.l1Link
	if row.onRollup {
		link = w.rollupLink
	}
	defer link.drain(w)()
	out, err := w.runRow(row, "--broadcast", true)
	if err == nil || !strings.Contains(err.Error(), "insufficient funds") ||
		!strings.Contains(err.Error(), w.address().Hex()) || w.sent() > 0 {
		w.t.Fatalf("without ETH, sent %d transactions and ended with: %v\n%s", w.sent(), err, out)
	}
}

func (w *spendingWorld) completeDespiteInterruptions(row spendingRow) {
	const maxRuns = 14
	for _, link := range w.links() {
		link.misbehave(row.transactions)
	}
	for run := 1; ; run++ {
		if run == 1 && row.service == nil {
			w.binary = os.Getenv(earlierRelease)
		}
		out, err := w.runRow(row, "--broadcast", false)
		w.binary = ""
		interrupted := w.wasInterrupted()
		switch {
		case !interrupted && err == nil && run > 1:
			return
		case !interrupted || run == maxRuns:
			w.t.Fatalf("run %d (interrupted: %t) ended with: %v\n%s", run, interrupted, err, out)
		}
		// The first transaction is stuck in the pool because of its low tip. Wait until each later one is mined before
		// the next run begins.
		for _, link := range w.links() {
			link.awaitLast(w)
		}
		if run == 2 && row.delay > 0 {
			w.mine(row.delay)
		}
	}
}

// checkTransactions checks that the account executed the expected number of different calls, and nothing else.
func (w *spendingWorld) checkTransactions(row spendingRow) {
	calls := map[string]bool{}
	for _, link := range w.links() {
		for _, tx := range link.executed(w) {
			call := fmt.Sprintf("%v %v %x", tx.To(), tx.Value(), tx.Data())
			if tx.To() == nil { // the same code may be deployed more than once
				call = tx.Hash().Hex()
			}
			if calls[call] {
				w.t.Errorf("a call was executed twice: %.200s", call)
			}
			calls[call] = true
		}
	}
	if want := max(row.transactions, 1); len(calls) != want && row.transactions != anyTransactions || len(calls) == 0 {
		w.t.Errorf("executed %d transactions, want %d", len(calls), want)
	}
}

// runRow runs a test case's command once. The faulty RPC proxies may interrupt it. wantUnhealthy is for a service,
// which does not exit on an error: it is then stopped as soon as its health check fails, and the reason is returned.
func (w *spendingWorld) runRow(row spendingRow, flags string, wantUnhealthy bool) (string, error) {
	ctx, interrupt := context.WithCancel(w.t.Context())
	defer interrupt()
	for _, link := range w.links() {
		link.onInterrupt(interrupt)
	}
	line := row.command + " " + flags + " " + row.args
	if row.service != nil {
		return row.service.run(ctx, w, line, flags == "", wantUnhealthy)
	}
	return w.runContext(ctx, line)
}
