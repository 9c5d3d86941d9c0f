package hotshot_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/sim"
	"github.com/espresso-avs/espresso/core/types"
)

func TestCoinCertificateWithHubsIsBuiltInTurns(t *testing.T) {
	if problem := coinsAreLost(t, 2); problem != "" {
		t.Error(problem)
	}
}

// coinsAreLost delivers no coin until every member has built its own certificate. That shows when each member's turn
// comes, and that no member depends on the earlier ones.
func coinsAreLost(t *testing.T, seed uint64, changes ...func(*hotshot.Rules, hotshot.Config)) string {
	const n, tauMs = 100, 1000
	var builders types.Bitmap
	var builtMs []uint64
	online := n
	cfg := sim.Config{Operators: operatorsOf(t, slices.Repeat([]types.Weight{1}, n)...), HubsFrom: 1, Busy: true,
		Blocks: 4, DelayMs: 10, TauMs: tauMs}
	cfg.Script = func(c *sim.Control) { c.After(20, func() { online -= c.StopHubs() }) }
	cfg.Drop = func(d sim.Delivery) bool {
		if _, isCoin := d.Message.(*types.CoinMsg); isCoin && !builders.Has(d.From) {
			builders, builtMs = builders.With(d.From), append(builtMs, d.AtMs)
		}
		return builders.Has(d.From) && len(builtMs) < online && d.Message.Kind() != types.KindSum
	}
	if res := runChanged(t, cfg, seed, changes); res.Violation != "" || res.Era != 2 || len(builtMs) != online {
		return fmt.Sprintf("%d of %d members built a certificate, era %d: %s", len(builtMs), online, res.Era,
			res.Violation)
	}
	if early, _ := slices.BinarySearch(builtMs, builtMs[0]+tauMs/4); early > 16 {
		return fmt.Sprintf("%d members built a certificate at once", early)
	}
	if lastMs := builtMs[online-1] - builtMs[0]; lastMs > 2*tauMs {
		return fmt.Sprintf("the last member waited for %d ms", lastMs)
	}
	return ""
}
