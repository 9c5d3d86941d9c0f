package main

import "github.com/espresso-avs/espresso/avs/devl1"

func init() {
	registerSpending(spendingGroup{
		name:     "deploy",
		ownChain: func(w *spendingWorld) *devl1.L1 { return startSpendingChain(w.group) },
		rows: []spendingRow{
			{command: "deploy core", args: "$ON --window 7200", transactions: 32},
			{command: "deploy", args: "$ON --config @deploy.yaml", transactions: 12,
				before: func(w *spendingWorld) { w.writePrivateConfig() }},
			{command: "deploy mint", args: "$ON --amount 5", transactions: 2},
		},
	})
}
