package rollup

import (
	"slices"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/internal/health"
)

func TestMonitorReportsStalledDerivationAndEthereum(t *testing.T) {
	now := time.Unix(0, 0)
	m := newMonitor(func() time.Time { return now })
	expect := func(want ...string) {
		t.Helper()
		var got []string
		for _, p := range m.problems() {
			got = append(got, p.Reason)
		}
		if !slices.Equal(got, want) {
			t.Errorf("after %s: %v, want %v", now.Sub(time.Unix(0, 0)), m.problems(), want)
		}
	}
	m.start()
	expect("chain", "ethereum") // a node that has not reached its sources yet
	m.underived.Store(false)
	m.unreadL1.Store(false)
	expect()
	now = now.Add(health.ChainTimeout)
	expect("chain")
	m.derived.Set(1)
	expect()
	m.lag.Store(maxLag + 1)
	expect("chain")
	m.lag.Store(0)
	now = now.Add(health.L1Timeout)
	m.derived.Set(2)
	expect("ethereum")
	m.finalized.Set(1)
	expect()
}
