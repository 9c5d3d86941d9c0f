package main

import (
	"context"
	"math/big"
	"net/http"
	"time"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/params"

	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/internal/app/devnet"
)

// The devnet's accounts that these rows use: a spare one that has ETH on both chains, and the first operator.
const devnetSpareAccount, devnetOperatorAccount = 6, 7

func using(devnetAccount int) func(*spendingWorld) {
	return func(w *spendingWorld) { w.use(devl1.NewAccount("", devnetAccount).Key) }
}

func rollupSpending() spendingGroup {
	const on = "--rpc $ROLLUP $KEY "
	const both = on + "--l1-rpc $BROKEN,$RPC "
	recipient := common.Address{0x22}
	to := " --to " + recipient.Hex()
	received := func(ether int64) func(*spendingWorld) {
		return func(w *spendingWorld) {
			got, err := w.rollupLink.direct.BalanceAt(w.t.Context(), recipient, nil)
			if w.check(err); got.Cmp(big.NewInt(ether*params.Ether)) != 0 {
				w.t.Errorf("the recipient has %v wei on the rollup, want %d ETH", got, ether)
			}
		}
	}
	return spendingGroup{name: "rollup", ownChain: startRollupDevnet, rows: []spendingRow{
		{command: "rollup send", args: on + "--amount 1" + to, onRollup: true, after: received(1)},
		{command: "rollup deposit", args: both + "--amount 2" + to, after: received(3)},
		{command: "rollup force", args: both + "--amount 1" + to, forces: true, after: received(4)},
		// The devnet attests from the same account whenever ETH has left the rollup. That was long ago by now.
		{command: "rollup attest", args: both, before: using(devnetOperatorAccount)},
		{command: "rollup move", args: on + "--amount 1 --to-chain 4243", onRollup: true,
			before: using(devnetSpareAccount)},
		{command: "rollup withdraw", args: both + "--amount 1", onRollup: true, transactions: 2},
	}}
}

// startRollupDevnet runs a devnet with a rollup and its partner, and waits until it has ended its own demonstration.
func startRollupDevnet(w *spendingWorld) *devl1.L1 {
	ctx, stop := context.WithCancel(w.t.Context())
	out, ended := &events{}, make(chan error, 1)
	cfg := testDevnet(func(c *devnet.Config) {
		c.Operators, c.Rollup, c.Partner, c.DataDir = 1, true, true, w.t.TempDir()
		c.BlockTime, c.Finality, c.Interval = time.Second, 1, 200*time.Millisecond
	})
	go func() { ended <- devnet.Run(ctx, cfg, thisProgram(out)) }()
	w.t.Cleanup(func() { stop(); <-ended })
	w.until("the devnet is ready", func() bool { return len(ended) > 0 || out.has("bridge") && out.has("moved") })
	if len(ended) > 0 {
		err := <-ended
		ended <- err
		w.t.Fatalf("the devnet ended: %v", err)
	}
	w.l1Link = newFaultyLink(w.t, out.last(w.t, "l1")["http"].(string), nil)
	w.rollupLink = newFaultyLink(w.t, out.last(w.t, "rollup")["rpc"].(string), nil)
	w.rollupLink.ignoresTips = true
	w.vars["RPC"], w.vars["ROLLUP"] = w.l1Link.url, w.rollupLink.url
	w.vars["BROKEN"] = w.serve(http.NotFoundHandler()) // the commands must fail over to the next endpoint
	using(devnetSpareAccount)(w)
	return nil
}
