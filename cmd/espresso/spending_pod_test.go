package main

import (
	"encoding/hex"
	"math/big"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/beaconchain"
	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/avs/pod"
)

func init() { registerSpending(podSpending()) }

const (
	podArgs     = "$ON --beacon $BEACON"
	podStatuses = "operator pod status " + podArgs
	// beaconDelay is the number of blocks after which a devnet validator may exit, and after which a request completes.
	beaconDelay = 65
)

// podSpending returns the EigenPod commands that take three validators from their deposits until their ETH has been
// withdrawn.
func podSpending() spendingGroup {
	stake := "--deposit-data @deposits.json " + podArgs
	rows := []spendingRow{
		{command: "operator pod create", args: "$ON"},
		{command: "operator pod submitter", args: "$ON --address " + stranger},
		{command: "operator pod stake", args: stake, transactions: 3,
			before: func(w *spendingWorld) { w.writeDeposits("deposits.json", 1, 32e9, "FIRST", "SECOND", "THIRD") }},
		{command: "operator pod verify", args: podArgs + " --proofs @verify.json", before: mining(1),
			after: showing(podStatuses, "96 ETH, from 3 validators")},
		{command: "operator pod status", args: podArgs, transactions: noTransactions},
		{command: "operator pod compound", args: podArgs + " --validator $FIRST"},
		{command: "operator pod stake", args: "--top-up " + stake,
			before: func(w *spendingWorld) { w.writeDeposits("deposits.json", 2, 8e9, "FIRST") }},
		{command: "operator pod consolidate", args: podArgs + " --source $SECOND --target $FIRST",
			before: mining(beaconDelay)},
		{command: "operator pod exit", args: podArgs + " --validator $FIRST --amount 2", before: mining(beaconDelay)},
		{command: "operator pod checkpoint", args: podArgs + " --proofs @checkpoint.json", transactions: 2,
			before: mining(beaconDelay), after: showing(podStatuses, "70 ETH, restaked")},
		{command: "operator pod withdraw", args: "$ON --amount 1", after: showing(podStatuses, "1 ETH in ")},
		{command: "operator pod withdraw", args: "$ON", before: mining(spendingWindow + 1),
			after: showing(podStatuses, "in the pod   1 ETH")},
		{command: "operator pod watch", args: podArgs + " --once", transactions: 2, before: slashThirdValidator,
			after: showing(podStatuses, "restaked     100.9999")},
		{command: "operator pod exit", args: podArgs + " --all",
			after: func(w *spendingWorld) { w.mine(1); w.shows(podStatuses, "restaked, and exiting") }},
	}
	return spendingGroup{name: "pod", rows: rows}
}

// writeDeposits writes a deposit file for the account's pod. Each name becomes a variable with a validator's key.
func (w *spendingWorld) writeDeposits(file string, kind byte, gwei uint64, names ...string) {
	status := decode[pod.Status](w.t, w.do("operator pod status --json $ON"))
	var entries []beaconchain.DepositEntry
	for _, name := range names {
		secret := new(big.Int).SetBytes([]byte(name))
		d, err := beaconchain.SignDeposit(secret, beaconchain.Credentials(kind, status.Pod), gwei, devl1.GenesisFork)
		w.check(err)
		entries = append(entries, beaconchain.DepositEntry{Deposit: *d, Fork: devl1.GenesisFork})
		w.vars[name] = hex.EncodeToString(d.Pubkey[:])
	}
	raw, err := beaconchain.WriteDeposits(entries...)
	w.check(err)
	w.write(file, string(raw))
}

// slashThirdValidator makes the pod's owner an operator, and has the beacon chain take 2 ETH from a validator.
func slashThirdValidator(w *spendingWorld) {
	w.newBLS("bls.json")
	w.do("operator register --broadcast $ON --strategy " + pod.Strategy.Hex() + withBLS)
	w.l1.SlashValidator(beaconchain.Pubkey(common.FromHex(w.vars["THIRD"])), 2e9)
	w.mine(2)
}
