package main

import (
	"math/big"
	"net/http"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/params"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/internal/app/bridge"
	"github.com/espresso-avs/espresso/internal/app/devnet"
	"github.com/espresso-avs/espresso/rollup"
)

// The rollup commands under test use two devnet accounts: a spare one that has ETH on Ethereum and on the rollup, and
// the first operator's.
const devnetSpareAccount, devnetOperatorAccount = 6, 7

var rollupRecipient = common.Address{0x22}

func using(devnetAccount int) func(*spendingWorld) {
	return func(w *spendingWorld) { w.use(devl1.NewAccount("", devnetAccount).Key) }
}

func rollupSpending() spendingGroup {
	const on = "--rpc $ROLLUP $KEY "
	const both = on + "--l1-rpc $BROKEN,$RPC "
	to := " --to " + rollupRecipient.Hex()
	received := func(ether int64) func(*spendingWorld) {
		return func(w *spendingWorld) {
			got, err := w.rollupLink.direct.BalanceAt(w.t.Context(), rollupRecipient, nil)
			if w.check(err); got.Cmp(big.NewInt(ether*params.Ether)) != 0 {
				w.t.Errorf("the recipient has %v wei on the rollup, want %d ETH", got, ether)
			}
		}
	}
	return spendingGroup{name: "rollup", ownChain: startRollupDevnet, rows: []spendingRow{
		{command: "rollup send", args: on + "--amount 1" + to, onRollup: true, after: received(1)},
		{command: "rollup deposit", args: both + "--amount 2" + to, after: received(3)},
		{command: "rollup force", args: both + "--amount 1" + to, forces: true, after: received(4)},
		// This command can use the operator's account, because the devnet's attester service, which sent from it, has
		// stopped.
		{command: "rollup attest", args: both, before: using(devnetOperatorAccount)},
		{command: "rollup move", args: on + "--amount 1 --to-chain 4243", onRollup: true,
			before: using(devnetSpareAccount)},
		{command: "rollup withdraw", args: both + "--amount 1", onRollup: true, transactions: 2,
			before: startAttester},
		{command: "rollup new", args: newRollupArgs, transactions: 2, after: checkNewRollup},
	}}
}

const newRollupArgs = "$KEY --l1-rpc $RPC --url $API --deployment $DEPLOYMENT --dir @new --chain-id 9001 " +
	"--partner 9002:77 --attester $OPERATOR --fund $OPERATOR=2"

// checkNewRollup checks that the files from `rollup new` match the deployed contracts, and that repeating the command
// does not deploy again.
func checkNewRollup(w *spendingWorld) {
	genesis, err := rollup.LoadGenesis(w.path("new/genesis.json"))
	w.check(err)
	if len(genesis.Partners) != 1 || genesis.Partners[0].Terms.Namespace != 77 {
		w.t.Fatalf("the genesis has the terms %+v", genesis.Terms)
	}
	for _, g := range []*rollup.Genesis{genesis, genesis.Partners[0]} {
		contract, err := bindings.NewRollupBridgeCaller(g.Terms.Contract, w.l1Link.direct)
		w.check(err)
		id, err := contract.CHAINID(nil)
		w.check(err)
		backing, err := w.l1Link.direct.BalanceAt(w.t.Context(), g.Terms.Contract, nil)
		w.check(err)
		funded := g.Ethereum.Alloc[common.HexToAddress(w.vars["OPERATOR"])].Balance
		if id != g.Ethereum.Config.ChainID.Uint64() || backing.Cmp(big.NewInt(2e18)) != 0 || funded.Cmp(backing) != 0 {
			w.t.Errorf("the contract of chain %d has the id %d, and %d wei for a balance of %d",
				g.Ethereum.Config.ChainID, id, backing, funded)
		}
	}
	for flags, want := range map[string]string{
		"":                                 "already exists",
		"--dir @other --attester $ACCOUNT": "has no stake",
		"--dir @other --outage 1s":         "--outage 1s is too short",
	} {
		out, err := w.runContext(w.t.Context(), "rollup new --broadcast "+newRollupArgs+" "+flags)
		if err == nil || !strings.Contains(err.Error(), want) {
			w.t.Errorf("with %q, want an error with %q: %v\n%s", flags, want, err, out)
		}
	}
}

// startAttester runs the operator's service that reports state roots to the bridge, until the current subtest ends.
func startAttester(w *spendingWorld) {
	wallet := enroll.FromKey(devl1.NewAccount("", devnetOperatorAccount).Key)
	attester := bridge.NewAttester(bridge.AttesterConfig{Node: w.rollupLink.direct, L1: w.l1Link.direct,
		Signer: poster.Signer{Address: wallet.Address, Sign: wallet.Sign}, Every: 2 * time.Second, Log: zerolog.Nop()})
	ctx, running := w.t.Context(), new(sync.WaitGroup)
	running.Go(func() { attester.Run(ctx) })
	w.t.Cleanup(running.Wait)
}

// startRollupDevnet runs a devnet with two linked rollups, and waits until the devnet has finished its own demo.
func startRollupDevnet(w *spendingWorld) *devl1.L1 {
	out := startDevnet(w.t, func(c *devnet.Config) {
		c.Operators, c.Rollup, c.Partner = 1, true, true
		c.BlockTime, c.Finality, c.Interval, c.DemoAttesters = time.Second, 1, 200*time.Millisecond, true
	})
	out.await("bridge")
	out.await("moved")
	w.l1Link = newFaultyLink(w.t, out.last(w.t, "l1")["http"].(string), nil)
	w.rollupLink = newFaultyLink(w.t, out.last(w.t, "rollup")["rpc"].(string), nil)
	w.rollupLink.ignoresTips = true
	w.vars["RPC"], w.vars["ROLLUP"] = w.l1Link.url, w.rollupLink.url
	w.vars["BROKEN"] = w.serve(http.NotFoundHandler()) // the commands must fail over to the next endpoint
	w.vars["DEPLOYMENT"] = filepath.Join(out.dir, "deployment.json")
	w.vars["API"] = out.values("endpoint", "api")[0]
	w.vars["OPERATOR"] = devl1.NewAccount("", devnetOperatorAccount).Address.Hex()
	using(devnetSpareAccount)(w)
	return nil
}
