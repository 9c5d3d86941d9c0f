package batches

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/internal/twohop"
)

// One leaf has almost all of the stake. At 10 Mbit/s, its hubs can then upload the shares of about 25 kB at once.
func TestHubProposesOnlyWhatItsLeavesCanReceiveInTime(t *testing.T) {
	for name, c := range map[string]struct{ count, size, proposed, mostPending int }{
		"small transactions":    {100, 10_000, 2, 90_000},
		"one large transaction": {1, 60_000, 1, 61_000},
	} {
		synctest.Test(t, func(t *testing.T) {
			w := newHubCluster(t, []types.Weight{1000},
				func(_, _ types.OperatorIndex, _ *twohop.Message) bool { return true }, span(12, 19))
			w.links.uplink.Store(10e6 / 8)
			for i := range c.count {
				must(t, w.nodes[14].submit(tx(1, fmt.Sprintf("%*d", c.size, i))))
			}
			time.Sleep(10 * time.Second)
			leader := w.nodes[15].x
			proposal, _, err := leader.Propose(nil, 4<<20)
			if err != nil || proposal == nil {
				t.Fatalf("%s: there is no proposal: %v", name, err)
			}
			if len(proposal.Txs) != c.proposed || leader.Bytes() > c.mostPending {
				t.Errorf("%s: %d transactions are proposed, and batches have %d bytes", name, len(proposal.Txs),
					leader.Bytes())
			}
		})
	}
}
