package main

import (
	"fmt"
	"slices"
	"strings"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/internal/app/bridge"
	"github.com/espresso-avs/espresso/internal/testutil/avstest"
)

const attestersStallDelay, attestersReplacementDelay = 2, 5

func init() { registerSpending(attestersSpending()) }

// attestersSpending returns the commands that replace the operators who report a rollup's state roots to its bridge
// (the attesters). At first, those are accounts 1 to 4, and account 0 is the guardian, who can propose or veto a
// recovery. The bridge has already gone without a new root for long enough to allow a recovery.
func attestersSpending() spendingGroup {
	const on = "--contract $BRIDGE --l1-rpc $RPC $KEY "
	as := func(account int, others string, accounts ...int) func(*spendingWorld) {
		return func(w *spendingWorld) {
			for _, other := range accounts {
				w.use(w.l1.Account(other).Key)
				w.do("rollup attesters " + others + " --broadcast " + on)
			}
			w.use(w.l1.Account(account).Key)
		}
	}
	status := func(what string, holds func(*spendingWorld, bridge.Status) bool) func(*spendingWorld) {
		return func(w *spendingWorld) {
			out := w.do("rollup attesters show --json --contract $BRIDGE --l1-rpc $RPC")
			if !holds(w, decode[bridge.Status](w.t, out)) {
				w.t.Fatalf("want %s:\n%s", what, out)
			}
		}
	}
	pending := func(recovery bool) func(*spendingWorld) {
		return status("a proposal", func(_ *spendingWorld, s bridge.Status) bool {
			return s.Proposal != nil && s.Proposal.Recovery == recovery
		})
	}
	none := status("no proposal", func(_ *spendingWorld, s bridge.Status) bool { return s.Proposal == nil })
	return spendingGroup{name: "attesters", ownChain: startBridgeChain, rows: []spendingRow{
		{command: "rollup attesters replace", args: on + "$SET", before: as(1, "replace $SET", 2, 3),
			after: pending(false)},
		{command: "rollup attesters veto", args: on, before: as(1, "veto", 2), after: none},
		{command: "rollup attesters recover", args: on + "$SET", before: as(0, ""), after: pending(true)},
		{command: "rollup attesters veto", args: on, after: none},
		{command: "rollup attesters recover", args: on + "$SET", before: as(1, "recover $SET", 2), transactions: 2,
			after: pending(true)},
		{command: "rollup attesters activate", args: on, before: mining(attestersReplacementDelay),
			after: status("attester 5", func(w *spendingWorld, s bridge.Status) bool {
				return slices.ContainsFunc(s.Attesters, func(a bridge.AttesterStatus) bool {
					return a.Address == w.l1.Account(5).Address
				})
			})},
	}}
}

func startBridgeChain(w *spendingWorld) *devl1.L1 {
	chain := avstest.New(w.t, avstest.Options{Operators: 5})
	return deployBridge(w, chain.L1, chain.Deployment)
}

// deployBridge deploys a rollup's bridge on a network whose five operators use the accounts 1 to 5.
func deployBridge(w *spendingWorld, l1 *devl1.L1, d *deploy.Deployment) *devl1.L1 {
	w.l1 = l1
	w.check(w.l1.Fast(true))
	w.check(d.Save(w.path("deployment.json")))
	var first []common.Address
	var next []string
	for i := 1; i <= 4; i++ {
		first = append(first, w.l1.Account(i).Address)
		next = append(next, fmt.Sprint("--attester ", w.l1.Account(i+1).Address))
	}
	owner := signerOf(w.t, w.l1, 0)
	address, tx, _, err := bindings.DeployRollupBridge(owner, w.l1.Client(), d.EspressoAVS,
		d.PermissionController, bindings.RollupBridgeSettings{ChainId: 4242, Attesters: first,
			Guardian: owner.From, ExitDelay: 1, StallDelay: attestersStallDelay,
			ReplacementDelay: attestersReplacementDelay})
	w.mined(tx, err)
	w.vars["BRIDGE"], w.vars["SET"] = address.Hex(), strings.Join(next, " ")
	return w.l1
}
