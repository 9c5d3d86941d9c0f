package main

import (
	"bytes"
	"fmt"
	"io"
	"maps"
	"math/big"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ethereum/go-ethereum/common/hexutil"
	"github.com/ethereum/go-ethereum/core/types"
	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/internal/app/txplan"
	"github.com/espresso-avs/espresso/internal/app/txplan/safe"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/rollup"
)

const createsContracts = "it creates contracts, which a wallet's call cannot do, and any account may send it"

// notExportable has the reason for each command that takes --broadcast, but neither --calldata nor --safe-file.
var notExportable = map[string]string{
	"deploy":                         createsContracts,
	"deploy core":                    createsContracts,
	"deploy reader":                  createsContracts,
	"deploy view":                    createsContracts,
	"fund deploy":                    createsContracts,
	"marketplace deploy":             createsContracts,
	"remote deploy":                  createsContracts,
	"rollup new":                     createsContracts,
	"timelock deploy-implementation": createsContracts,
	"timelock deploy-replacement":    createsContracts,
	"aggregator resume":              "its last call depends on a short-lived snapshot that its first calls take",
	"builder bid":                    "it signs a voucher, and sends no transaction",
	"slasher run":                    "it is a service",
	"slasher submit":                 "the evidence must stay secret until a commitment has reserved the reward",
}

// exportCase describes a command whose export needs more than the arguments of its row, or cannot be compared byte for
// byte with what the command sends.
type exportCase struct {
	args func(w *spendingWorld) string
	// staged means that the export has only the first transactions, because the others depend on their result.
	staged bool
	// varies means that the arguments of the call depend on the newest block.
	varies bool
	// then runs after an exported transaction. It may change the row's arguments for the next export.
	then func(w *spendingWorld, row *spendingRow, receipt *types.Receipt)
}

var exportCases = map[string]exportCase{
	"operator pod checkpoint":  {staged: true},
	"operator pod watch":       {staged: true, varies: true},
	"marketplace take":         {varies: true},
	"rollup attest":            {varies: true},
	"rollup attesters recover": {staged: true},
	"rollup force":             {args: signedTransfer, varies: true, then: awaitForcedTransfer},
	"rollup move":              {args: toOwnAccount},
	"rollup withdraw":          {args: toOwnAccount, staged: true, then: continueWithID},
}

func isExportInexact(row spendingRow) bool {
	return exportCases[row.command].staged || exportCases[row.command].varies
}

func TestEverySpendingCommandHasTheSameFlags(t *testing.T) {
	unseen := maps.Clone(notExportable)
	walkCommands("", newApp().Commands, func(name string, c *cli.Command) {
		if !definesFlag(c, "broadcast") {
			return
		}
		delete(unseen, name)
		exports, ends := notExportable[name] == "", name != "slasher run"
		flags := map[string]bool{"calldata": exports, "safe-file": exports, "dry-run": ends, "json": ends}
		for flag, want := range flags {
			if definesFlag(c, flag) != want {
				t.Errorf("%s has --%s: %t, want %t", name, flag, !want, want)
			}
		}
	})
	if len(unseen) > 0 {
		t.Errorf("these exceptions name no command: %q", slices.Sorted(maps.Keys(unseen)))
	}
}

// export returns the transactions that a command exports without a key, or nil if it cannot export. It checks that the
// command sends nothing, and that the file for Safe has the same calls.
func (w *spendingWorld) export(row spendingRow) *txplan.Calldata {
	if notExportable[row.command] != "" {
		return nil
	}
	w.startCounting()
	w.l1Link.set(func() { w.l1Link.lastMined = time.Now() })
	line := row.command + " --json --safe-file @safe.json " +
		strings.ReplaceAll(w.expand(row.args), w.vars["KEY"], "--account $ACCOUNT")
	if args := exportCases[row.command].args; args != nil && strings.Contains(line, "--amount") {
		w.fails(line, "is required with --calldata")
		line += " " + args(w)
	}
	var out strings.Builder
	w.check(w.runWriting(w.t.Context(), line, &out, io.Discard))
	calls := decode[txplan.Calldata](w.t, out.String())
	if w.sent() > 0 || calls.From != w.address() || len(calls.Transactions) == 0 {
		w.t.Fatalf("the export sent %d transactions, and printed %+v", w.sent(), calls)
	}
	ready := calls.Transactions
	if i := slices.IndexFunc(ready, func(t txplan.Transaction) bool { return t.WaitBlocks > 0 }); i >= 0 {
		ready = ready[:i]
	}
	batch := decode[safe.Batch](w.t, w.read("safe.json"))
	same := func(a safe.Tx, b txplan.Transaction) bool {
		return a.To == b.To && a.Value == b.Value && bytes.Equal(a.Data, b.Data) && b.Step != "" && b.Text != ""
	}
	if batch.ChainID != calls.ChainID || !slices.EqualFunc(batch.Transactions, ready, same) {
		w.t.Errorf("the file for Safe has %+v, but the command printed %+v", batch, calls)
	}
	return &calls
}

// compareWithExport checks that the account has executed the exported calls. The same calls from the same account and
// state have the same effect. TestSpendingCommandsCompleteThroughExports covers the exports that must differ.
func (w *spendingWorld) compareWithExport(row spendingRow, exported *txplan.Calldata) {
	if exported == nil {
		return
	}
	sent, c := w.l1Link.executed(w), exportCases[row.command]
	if row.onRollup {
		sent = append(w.rollupLink.executed(w), sent...)
	}
	if n := len(exported.Transactions); n > len(sent) || n < len(sent) && !c.staged {
		w.t.Errorf("exported %d transactions, but sent %d", n, len(sent))
		return
	}
	for i, call := range exported.Transactions {
		tx, data := sent[i], sent[i].Data()
		if c.varies {
			call.Data, data = call.Data[:4], data[:4]
		}
		got := fmt.Sprintf("chain %s, to %s, value %s, data %s", exported.ChainID, call.To, call.Value, call.Data)
		want := fmt.Sprintf("chain %s, to %s, value %s, data 0x%x", tx.ChainId(), tx.To(), tx.Value(), data)
		if got != want {
			w.t.Errorf("transaction %d differs:\nexported %.400s\nsent     %.400s", i+1, got, want)
		}
	}
}

// If a command's export cannot be compared with what it sends, the test acts as the wallet. It sends the exported
// transactions, and checks the same effect as for --broadcast.
func TestSpendingCommandsCompleteThroughExports(t *testing.T) {
	testsize.FullOnly(t)
	shared := &sharedChain{t: t}
	for _, group := range spendingTable {
		if !slices.ContainsFunc(group.rows, isExportInexact) {
			continue
		}
		t.Run(group.name, func(t *testing.T) {
			w := newSpendingWorld(t, shared, group)
			for rows := group.rows; slices.ContainsFunc(rows, isExportInexact) && !t.Failed(); rows = rows[1:] {
				t.Run(rows[0].command, func(t *testing.T) { w.in(t, func() { w.complete(rows[0]) }) })
			}
		})
	}
}

func (w *spendingWorld) complete(row spendingRow) {
	if row.before != nil {
		row.before(w)
	}
	if isExportInexact(row) {
		w.sendExports(row)
	} else {
		w.do(row.command + " --broadcast " + row.args)
	}
	if row.after != nil {
		row.after(w)
	}
}

// sendExports exports and sends a command's transactions, until there have been as many as the command itself sends.
func (w *spendingWorld) sendExports(row spendingRow) {
	for left := max(row.transactions, 1); left > 0; {
		link := w.l1Link
		if row.onRollup {
			link = w.rollupLink
		}
		wallet := poster.NewSender(link.direct, poster.FromKey(w.key), poster.SenderConfig{})
		for _, call := range w.export(row).Transactions {
			value, _ := new(big.Int).SetString(call.Value, 10)
			receipts, err := wallet.Send(w.t.Context(), poster.Call{To: &call.To, Value: value, Data: call.Data})
			w.check(err)
			if then := exportCases[row.command].then; then != nil {
				then(w, &row, receipts[0])
			}
			left--
		}
	}
}

func toOwnAccount(*spendingWorld) string { return "--to $ACCOUNT" }

// signedTransfer returns the flag that replaces the --amount and --to in the row of `rollup force`.
func signedTransfer(w *spendingWorld) string {
	tx, err := rollup.NewForcedTransfer(w.t.Context(), w.rollupLink.direct, w.address(), rollupRecipient,
		big.NewInt(1e18))
	w.check(err)
	tx, err = poster.FromKey(w.key).Sign(w.t.Context(), tx.ChainId(), tx)
	w.check(err)
	raw, err := tx.MarshalBinary()
	w.check(err)
	return "--transaction " + hexutil.Encode(raw)
}

func awaitForcedTransfer(w *spendingWorld, _ *spendingRow, _ *types.Receipt) {
	w.until("the rollup has executed the transfer", func() bool {
		return w.rollupLink.nonce(w, w.address()) > w.rollupLink.firstNonce
	})
}

// continueWithID takes a withdrawal's id from the Sent event, as the export tells the user to do.
func continueWithID(_ *spendingWorld, row *spendingRow, receipt *types.Receipt) {
	if row.onRollup {
		id := receipt.Logs[len(receipt.Logs)-1].Topics[1]
		row.args, row.onRollup = strings.Replace(row.args, "--amount 1", "--id "+id.Hex(), 1), false
	}
}
