package builders_test

import (
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/client/bundles"
	"github.com/espresso-avs/espresso/core/market"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
)

func TestBuilderRejectsSubmissionsWhileChainHasHubs(t *testing.T) {
	f, txs := newBidFixture(t, nil), []payload.Transaction{kib(1)}
	f.builder.NoteDecided(&types.Words{Height: 1, Header: types.Header{Flags: types.FlagHubs}})
	_, single := f.builder.Add(txs[0])
	_, free := f.builder.AddBundle(&market.Bundle{Transactions: txs})
	_, paid := f.submitter.Submit(t.Context(), txs, bundles.Bid{GweiPerKiB: 100})
	for route, err := range map[string]error{"transaction": single, "bundle": free, "bid": paid} {
		if err == nil || !strings.Contains(err.Error(), "network with hubs") {
			t.Errorf("a %s: got %v", route, err)
		}
	}
	f.builder.NoteDecided(&types.Words{Height: 2})
	if _, err := f.builder.Add(txs[0]); err != nil {
		t.Errorf("without hubs: %v", err)
	}
}
