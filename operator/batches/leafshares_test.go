package batches

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/espresso-avs/espresso/core/mempool/batch"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/internal/twohop"
)

// In this cluster, one leaf has almost all of the stake, so its hubs can upload the shares of about 25 kB at once.
func newClusterWithLargeLeaf(t *testing.T) *cluster {
	w := newHubCluster(t, []types.Weight{1000},
		func(_, _ types.OperatorIndex, _ *twohop.Message) bool { return true }, span(12, 19))
	w.links.uplink.Store(10e6 / 8)
	return w
}

func TestHubProposesOnlyWhatItsLeavesCanReceiveInTime(t *testing.T) {
	for name, c := range map[string]struct{ count, size, proposed, mostPending int }{
		"small transactions":    {100, 10_000, 2, 90_000},
		"one large transaction": {1, 60_000, 1, 61_000},
	} {
		synctest.Test(t, func(t *testing.T) {
			w := newClusterWithLargeLeaf(t)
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

func TestHubProposesALargeTransactionAloneDuringAFlood(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newClusterWithLargeLeaf(t)
		for i := range 140 {
			must(t, w.nodes[12+i%7].submit(tx(1, fmt.Sprintf("%5000d", i))))
		}
		must(t, w.nodes[19].submit(tx(1, fmt.Sprintf("%60000d", 0))))
		time.Sleep(10 * time.Second)
		const round = 9 // There are eight hubs.
		var last types.View
		positions := map[types.View]bool{}
		for view := range types.View(200) {
			p, _, err := w.nodes[19].x.ProposeIn(view, nil, 4<<20)
			if must(t, err); len(p.Data) > 60_000 && len(p.Txs) == 1 {
				last, positions[view%8] = view, true
			} else if len(p.Data) > 26_000 {
				t.Fatalf("%d transactions with %d bytes are proposed", len(p.Txs), len(p.Data))
			}
			if view >= last+round {
				t.Fatalf("the large transaction was not proposed between the views %d and %d", last, view)
			}
		}
		if len(positions) != 8 {
			t.Errorf("it was only proposed in the views %v of every eight", positions)
		}
	})
}

// A batch of four blocks stays pending. At the hub itself, it stands for reserved data.
func TestHubBatchesFreeDataDespiteOneAuthorsBacklog(t *testing.T) {
	for name, author := range map[string]types.OperatorIndex{"another hub": 7, "the same hub": 2} {
		synctest.Test(t, func(t *testing.T) {
			node := newClusterWithLargeLeaf(t).nodes[14]
			term, _ := node.x.current()
			b, err := batch.Make(batch.Author{Epoch: term, Operator: author}, 0,
				[]payload.Transaction{tx(1, fmt.Sprintf("%100000d", 0))})
			must(t, err)
			node.x.mu.Lock()
			must(t, node.x.pool.Add(b.Digest(), b))
			node.x.mu.Unlock()
			for i := range 20 {
				must(t, node.submit(tx(1, fmt.Sprintf("%12000d", i))))
			}
			time.Sleep(10 * time.Second)
			least := map[string]int{"another hub": 36_000, "the same hub": 12_000}[name]
			if got := node.x.CertifiedBytes(); got < least || got > 90_000 {
				t.Errorf("with a backlog of %s, %d bytes are certified", name, got)
			}
		})
	}
}
