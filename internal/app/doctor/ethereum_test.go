package doctor

import (
	"strings"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/avs/devl1/devl1test"
	"github.com/espresso-avs/espresso/avs/ethrpc/rpctest"
)

func TestProbeRequiresOnlyTheFinalizedState(t *testing.T) {
	l1 := devl1test.Start(t, devl1.Config{ChainID: 31337, BlockTime: -1, Fast: true, Accounts: 1})
	if err := l1.Mine(250); err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]struct {
		finality, kept uint64
		grade          Grade
		remedy         string
	}{
		"default geth":     {95, 128, OK, ""},
		"barely enough":    {64, 70, Warning, "--gcmode archive"},
		"too little state": {80, 64, Fault, "--gcmode archive"},
		"no finality":      {200, 128, Fault, "finality is overdue"},
	} {
		c := &checker{deployment: &deploy.Deployment{ChainID: 31337}}
		geth := rpctest.New(t, l1.HTTP(), rpctest.Behaviour{Finality: want.finality, StateKept: want.kept})
		p := c.probe(t.Context(), geth.URL)
		c.Machine.Now = func() time.Time { return time.Unix(int64(p.head.Time), 0) }
		c.reportEndpoint(p, 0, false)
		if got := c.report.Findings[0]; got.Grade != want.grade || !strings.Contains(got.Cure, want.remedy) {
			t.Errorf("%s: %s", name, got)
		}
	}
}
