package main

import (
	"math/big"
	"time"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/RewardsCoordinator"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/internal/testutil/sidecartest"
)

func init() { registerSpending(rewardsSpending()) }

// rewardsSpending returns the commands that pay one day's rewards and claim them. They need their own chain, so that
// their operator is the only one.
func rewardsSpending() spendingGroup {
	const claim = "$ON --sidecar $SIDECAR"
	as := func(account int) func(*spendingWorld) {
		return func(w *spendingWorld) { w.use(w.l1.Account(account).Key) }
	}
	return spendingGroup{name: "rewards", ownChain: startRewardsChain, rows: []spendingRow{
		{command: "steward rewards", args: "$ON --url $NODE --token $TOKEN --amount 6 --from $DAY --days 1",
			transactions: 3, before: serveSignedDay},
		{command: "steward refund", args: claim, before: publishEarnings},
		{command: "operator rewards claim", args: claim, before: as(1),
			after: showing("operator rewards show "+claim, "unclaimed 0 STAKE")},
		{command: "operator rewards split", args: "$ON --percent 5", transactions: 2},
		{command: "operator rewards claimer", args: "$ON --claimer " + stranger},
		{command: "delegator rewards claim", args: claim, before: as(2),
			after: showing("delegator rewards show "+claim, "unclaimed 0 STAKE")},
		{command: "delegator rewards claimer", args: "$ON --claimer " + stranger},
	}}
}

func startRewardsChain(w *spendingWorld) *devl1.L1 {
	l1 := startSpendingChain(w.group)
	d := deployDev(w.group, l1, deploy.DevConfig{})
	w.check(d.Save(w.path("deployment.json")))
	w.d, w.vars["TOKEN"] = d, d.Token.Hex()
	return l1
}

// serveSignedDay registers account 1 in both operator sets, and serves the blocks that it signed on $DAY at $NODE.
func serveSignedDay(w *spendingWorld) {
	w.use(w.l1.Account(1).Key)
	w.newBLS("bls.json")
	w.mint(100)
	w.do("operator register --broadcast $ON --deposit 40" + withBLS)
	w.do("operator register --broadcast $ON --set 1 --deposit 20")
	w.use(w.l1.Account(0).Key)
	w.mint(6)
	w.do("deploy start --broadcast $ON --min-total 1")
	w.mine(int(w.l1.Finality()))
	day := time.Now().UTC().Truncate(24*time.Hour).AddDate(0, 0, -3)
	w.vars["DAY"] = day.Format(time.DateOnly)
	w.vars["NODE"] = w.chainSince(day, w.do("client table --rpc $RPC --deployment @deployment.json"))
}

// publishEarnings publishes an EigenLayer rewards root that divides 6 tokens between the AVS and accounts 1 and 2.
func publishEarnings(w *spendingWorld) {
	earnings, sidecar := sidecartest.Earnings{}, sidecartest.Start(w.group)
	for _, earner := range []common.Address{w.d.EspressoAVS, w.l1.Account(1).Address, w.l1.Account(2).Address} {
		earnings.Add(earner, w.d.Token, big.NewInt(2e18))
	}
	sidecar.Publish(earnings, nil)
	w.vars["SIDECAR"] = sidecar.URL
	coordinator, err := RewardsCoordinator.NewRewardsCoordinator(w.d.RewardsCoordinator, w.l1.Client())
	w.check(err)
	w.mined(coordinator.SubmitRoot(w.transactor(), earnings.Root(), 1_700_000_000))
}
