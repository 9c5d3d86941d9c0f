package main

import (
	"encoding/json"
	"strings"

	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/avs/devl1/devl1test"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/internal/app/remote"
	"github.com/espresso-avs/espresso/internal/testutil/avstest"
)

func init() { registerSpending(remoteSpending()) }

// remoteSpending returns the commands that deploy a light client and a checkpoint fund on a second chain. That chain is
// the one whose transactions the test counts, and $ETHEREUM names the network's Ethereum.
func remoteSpending() spendingGroup {
	const (
		both = "$ETHEREUM --remote-rpc $RPC"
		fund = "--rpc $RPC --fund $FUND"
	)
	var ethereum *avstest.Fixture
	start := func(w *spendingWorld) *devl1.L1 {
		ethereum = avstest.New(w.group, avstest.Options{Operators: 1})
		w.check(ethereum.Deployment.Save(w.path("deployment.json")))
		w.vars["ETHEREUM"] = "--rpc " + ethereum.L1.HTTP() + " --deployment @deployment.json"
		return devl1test.Start(w.group, devl1.Config{ChainID: 8453, BlockTime: -1, Fast: true, Accounts: 32})
	}
	return spendingGroup{name: "second chain", ownChain: start, rows: []spendingRow{
		{command: "remote deploy", args: both + " $KEY"},
		{command: "remote anchor", args: both + " $KEY --light-client $LIGHT",
			before: func(w *spendingWorld) {
				deployExpiredLightClient(w, ethereum)
				_, err := w.runContext(w.t.Context(), "remote status --light-client $LIGHT "+both)
				if err == nil || !strings.Contains(err.Error(), "has expired") {
					w.t.Fatalf("the status of an expired light client: %v", err)
				}
			},
			after: showing("remote status --light-client $LIGHT "+both, "2 compared with Ethereum")},
		{command: "fund deploy", args: "--rpc $RPC --light-client $LIGHT $KEY"},
		{command: "fund fill", args: fund + " $KEY --amount 2",
			before: func(w *spendingWorld) {
				var created struct{ Fund string }
				out := w.do("fund deploy --broadcast --json --rpc $RPC --light-client $LIGHT $KEY")
				w.check(json.Unmarshal([]byte(out[strings.Index(out, "{"):]), &created))
				w.vars["FUND"] = created.Fund
			},
			after: showing("fund status "+fund, " 2 ETH")},
		{command: "fund configure", args: fund + " $KEY --max-gas-price 0.5 --operators 5000",
			after: showing("fund status "+fund, "0.000775 ETH for each interval")},
		{command: "fund withdraw", args: fund + " $KEY --amount 0.5", after: showing("fund status "+fund, " 1.5 ETH")},
	}}
}

// deployExpiredLightClient sets $LIGHT to a light client of the account whose stake tables are a day older than the
// ones on Ethereum, and have just expired.
func deployExpiredLightClient(w *spendingWorld, ethereum *avstest.Fixture) {
	const lifetime = 86_400
	trusted, err := remote.ReadTrusted(w.t.Context(), ethereum.L1.Client(), ethereum.Deployment)
	w.check(err)
	head, err := w.l1.Client().HeaderByNumber(w.t.Context(), nil)
	w.check(err)
	for i := range trusted.Anchor.Tables {
		trusted.Anchor.Tables[i].ReadAt = head.Time + 10 - lifetime
	}
	light, tx, _, err := bindings.DeployRemoteLightClient(w.transactor(), w.l1.Client(), trusted.Domain,
		trusted.Parameters, trusted.Window, lifetime, w.address(), trusted.Anchor)
	w.mined(tx, err)
	w.mine(11)
	w.vars["LIGHT"] = light.Hex()
}
