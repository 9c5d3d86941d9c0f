package aggregator

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/internal/health"
)

func TestProgressNeedsNewProofsAndAcceptedCheckpoints(t *testing.T) {
	now := time.Now()
	p := newProgress(func() time.Time { return now }, time.Second)
	if p.steps.Err() == nil {
		t.Error("healthy before the first step")
	}
	for i, step := range []struct {
		after time.Duration
		stats Stats
		want  string
	}{
		{0, Stats{Best: 5}, "<nil>"},
		{health.ChainTimeout, Stats{Best: 5}, "no new checkpoint was received"},
		{0, Stats{Best: 6, InFlight: 6}, "<nil>"},
		{postTimeout, Stats{Best: 7}, "no checkpoint has reached the light client"}, // The transaction reverted.
		{0, Stats{Best: 7, OnChain: 7}, "<nil>"},
		{time.Hour, Stats{Best: 8, OnChain: 7}, "<nil>"}, // No checkpoint is due.
	} {
		now = now.Add(step.after)
		p.sawProof(step.stats.Best)
		if err := p.endStep(step.stats); !strings.Contains(fmt.Sprint(err), step.want) {
			t.Errorf("step %d: %v, want %s", i, err, step.want)
		}
	}
}
