package daemon

import (
	"strings"
	"testing"

	"github.com/ethereum/go-ethereum/common"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/avs/devl1/devl1test"
	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/internal/avstest"
	"github.com/espresso-avs/espresso/rollup"
)

func TestStandbyAccountWithoutEtherIsReported(t *testing.T) {
	l1, empty := devl1test.Start(t, devl1.Config{BlockTime: -1}), common.Address{0xee}
	cfg := &rollup.Config{L1RPC: []string{l1.HTTP()},
		Account: poster.Settings{Web3Signer: l1.HTTP(), Address: empty.Hex()}}
	genesis := new(rollup.Genesis)
	if check, _ := watchStandby(t.Context(), cfg, genesis, zerolog.Nop()); check != nil {
		t.Fatal("a node that never posts monitors its balance")
	}
	genesis.Terms.Silence = 100
	check, metrics := watchStandby(t.Context(), cfg, genesis, zerolog.Nop())
	avstest.Until(t, func() bool { return len(check()) > 0 })
	if detail := check()[0].Detail; !strings.Contains(detail, "insufficient funds: account "+empty.Hex()) ||
		len(metrics) != 1 {
		t.Fatalf("%d metrics, and the problem %q", len(metrics), detail)
	}
}
