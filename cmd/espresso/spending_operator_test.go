package main

import (
	"crypto/ecdsa"
	"crypto/rand"
	"fmt"
	"slices"

	"github.com/ethereum/go-ethereum/crypto"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/internal/app/fees"
	"github.com/espresso-avs/espresso/operator/vault/keystore"
)

const (
	withBLS  = " --bls-keystore @bls.json --bls-password-file @password --socket 127.0.0.1:9470"
	stranger = "0x1111111111111111111111111111111111111111"
)

// newBLS writes a new BLS keystore.
func (w *spendingWorld) newBLS(name string) *bls.SecretKey {
	key, err := bls.NewSecretKey(rand.Reader)
	w.check(err)
	w.check(keystore.CreateBLS(w.path(name), key, mustPassword(w.t), keystore.Light))
	return key
}

func mining(blocks int) func(*spendingWorld) { return func(w *spendingWorld) { w.mine(blocks) } }

func showing(line, text string) func(*spendingWorld) {
	return func(w *spendingWorld) { w.shows(line, text) }
}

// operatorSpending returns the commands that take one operator from its registration until it has left.
func operatorSpending() spendingGroup {
	var operator *ecdsa.PrivateKey
	asOperator := func(w *spendingWorld) { w.use(operator) }
	joining := []spendingRow{
		{command: "operator register", args: "$ON --deposit 40 --magnitude 0.5" + withBLS, transactions: 6,
			before: func(w *spendingWorld) {
				operator, w.vars["OPERATOR"] = w.key, w.vars["ACCOUNT"]
				w.newBLS("bls.json")
				w.mint(100)
			}},
		{command: "operator stake", args: "$ON --deposit 60", transactions: 2},
		{command: "operator allocate", args: "$ON --magnitude 0.9"},
		{command: "operator metadata", args: "$ON --uri https://example.org/operator.json"},
		{command: "operator socket", args: "$ON --socket 127.0.0.1:9471"},
		{command: "steward release", args: "$ON --release v1.2.3 --file @password --deadline 2099-01-15",
			before: func(w *spendingWorld) { w.use(w.l1.Account(0).Key) }},
		{command: "steward eject", args: "$ON --operator $OPERATOR --reason offline"},
		{command: "operator contest", args: "$ON", before: asOperator},
	}
	leaving := []spendingRow{
		{command: "operator withdrawal queue", args: "$ON --amount 1", before: asOperator,
			after: showing("operator withdrawal status $ON", "from strategy")},
		{command: "operator rotate-key", transactions: 4, delay: spendingWindow + 2,
			args:   "$ON --bls-keystore @next.json --bls-password-file @password --socket 127.0.0.1:9470",
			before: func(w *spendingWorld) { w.newBLS("next.json") }},
		{command: "operator withdrawal complete", args: "$ON"},
		{command: "operator deallocate", args: "$ON --magnitude 0.8"},
		{command: "operator allocation-delay", args: "$ON --blocks 3"},
		{command: "operator deregister", args: "$ON --withdraw", transactions: 3, before: mining(spendingWindow + 2)},
	}
	return spendingGroup{name: "operator", rows: slices.Concat(joining, rightsRows(asOperator), leaving)}
}

func rightsRows(asOperator func(*spendingWorld)) []spendingRow {
	var admin *ecdsa.PrivateKey
	return []spendingRow{
		{command: "operator appointee add", args: "$ON --right socket --right metadata --appointee " + stranger,
			transactions: 2},
		{command: "operator appointee remove", args: "$ON --right socket --appointee " + stranger},
		{command: "operator admin add", args: "$ON --admin $ADMIN", transactions: 3, before: func(w *spendingWorld) {
			admin = w.newAccount()
			w.vars["ADMIN"] = crypto.PubkeyToAddress(admin.PublicKey).Hex()
		}},
		{command: "operator admin accept", args: "$ON --operator $OPERATOR",
			before: func(w *spendingWorld) { w.use(admin) }},
		{command: "operator admin remove", args: "$ON --admin $ADMIN", before: asOperator},
	}
}

// marketSpending returns the market commands, in which one account acts as builder, seller and bidder. networkSpending
// covers the settlement of fees.
func marketSpending() spendingGroup {
	const lot = "$ON --seller $ACCOUNT --namespace 7 --tenure $PERIOD"
	return spendingGroup{name: "market", rows: []spendingRow{
		{command: "market deposit", args: "$ON --amount 3", after: showing("market show $ON", "deposit  3 ETH")},
		{command: "market leave", args: "$ON --amount 1"},
		{command: "market withdraw", args: "$ON", before: mining(spendingNotice), after: showing(
			"market show --rpc $RPC --deployment @deployment.json --account $ACCOUNT", "deposit  2 ETH")},
		{command: "market sell", args: "$ON --namespace 7"},
		{command: "market bid", args: lot + " --amount 2", before: func(w *spendingWorld) {
			w.vars["PERIOD"] = fmt.Sprint(decode[fees.MarketStatus](w.t, w.do("market show --json $ON")).Period + 3)
			w.do("market bid --broadcast --amount 1 " + lot)
		}},
		{command: "market refund", args: "$ON"},
		{command: "market collect-sale", args: lot, before: mining(3 * spendingAuction)},
	}}
}
