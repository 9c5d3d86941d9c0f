package builders_test

import (
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/client/bundles"
	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/fair"
	"github.com/espresso-avs/espresso/core/market"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
)

func TestBuilderRejectsTransactionsThatAreReservedForOperators(t *testing.T) {
	f := newBidFixture(t, nil)
	for _, data := range [][]byte{[]byte("espresso/deckey\x01"), (&fair.List{}).Encode(0), (&fair.CutOff{}).Encode(0),
		[]byte(blob.Magic)} {
		txs := []payload.Transaction{kib(1), {Namespace: 1, Data: data}}
		_, single := f.builder.Add(txs[1])
		_, free := f.builder.AddBundle(&market.Bundle{Transactions: txs})
		_, paid := f.submitter.Submit(t.Context(), txs, bundles.Bid{GweiPerKiB: 100})
		for route, err := range map[string]error{"transaction": single, "bundle": free, "bid": paid} {
			if err == nil || !strings.Contains(err.Error(), "reserved for operators") {
				t.Errorf("a %s with %.16q: got %v", route, data, err)
			}
		}
	}
}
