package daemon

import (
	"context"
	"net/http"
	"testing"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/avs/devl1/devl1test"
	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/rollup"
)

func TestStandbyAccountWithoutEtherIsReported(t *testing.T) {
	l1, empty := devl1test.Start(t, devl1.Config{BlockTime: -1}), common.Address{0xee}
	must(t, l1.Skip(devl1.GenesisAge)) // The genesis block is old, so the endpoint would count as stale.
	cfg := &rollup.Config{L1RPC: []string{l1.HTTP()},
		Account: poster.Settings{Web3Signer: l1.HTTP(), Address: empty.Hex()}}
	genesis := new(rollup.Genesis)
	if new(Runner).watchStandby(t.Context(), cfg, genesis) != nil {
		t.Fatal("a node that never posts monitors its balance")
	}
	genesis.Terms.Silence = 100
	address := startService(t, KindRollup, func(ctx context.Context, r *Runner) error {
		r.ServeHealth(r.watchStandby(ctx, cfg, genesis)...)
		return nil
	})
	awaitUnhealthy(t, address, "insufficient funds: account "+empty.Hex())
	awaitResponse(t, address+"/metrics", http.StatusOK, "espresso_l1_account_balance_ether")
}
