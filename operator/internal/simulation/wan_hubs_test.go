package simulation

import (
	"testing"

	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// Twelve operators form two groups with eight hubs. The two operators without a socket are always leaves.
func TestWideAreaHubsOrderTheirLoadThroughEpochs(t *testing.T) {
	testsize.FullOnly(t)
	t.Parallel()
	runWAN(t, "n=12,hubs=1,closed=2,epoch=24,kB=20", func(t *testing.T, w *wan) {
		if r := w.play("for=25"); r.Rank.Epoch < 2 || r.Throughput < 15 {
			t.Errorf("the network ordered %.0f of 20 kB/s, and reached %s", r.Throughput, r.Rank)
		}
	})
}
