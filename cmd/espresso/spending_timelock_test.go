package main

import "time"

func init() { registerSpending(timelockSpending()) }

func timelockSpending() spendingGroup {
	const change = "$ON --capacity 150"
	return spendingGroup{name: "timelock", rows: []spendingRow{
		{command: "timelock propose", args: change, before: func(w *spendingWorld) { w.use(w.l1.Account(0).Key) }},
		{command: "timelock cancel", args: change},
		{command: "timelock execute", args: change, before: func(w *spendingWorld) {
			w.do("timelock propose --broadcast " + change)
			w.check(w.l1.Skip(2 * spendingWindow * time.Second)) // The timelock counts seconds, and not blocks.
		}},
		{command: "timelock remove-rewards-appointee", args: "$ON --appointee " + stranger,
			before: func(w *spendingWorld) {
				w.do("timelock propose --broadcast $ON --add-rewards-appointee " + stranger)
				w.check(w.l1.Skip(2 * spendingWindow * time.Second))
				w.do("timelock execute --broadcast $ON --add-rewards-appointee " + stranger)
			}, after: showing("timelock incentives --rpc $RPC --deployment @deployment.json", "appointee  none")},
		{command: "timelock deploy-replacement", args: "$ON --contract light-client", transactions: 3},
		{command: "timelock deploy-implementation", args: "$ON", before: func(w *spendingWorld) {
			// The proxy already runs this release's code, so there would be nothing to deploy. Change a constructor
			// argument, which makes it a different implementation.
			changed := *w.d
			changed.RewardsCoordinator = changed.AVSDirectory
			w.check(changed.Save(w.path("deployment.json")))
		}},
	}}
}
