package operator

import (
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// haltIn runs operator 1 next to operator 0 until a few views into epoch e. Every decision needs both, so the chain
// then stands still.
func (cl *cluster) haltIn(e types.Epoch) {
	cl.t.Helper()
	reached, release := make(chan struct{}), make(chan struct{})
	var once sync.Once
	cl.signed = func(_ int, s types.Statement) {
		if v, ok := s.(types.Vote); ok && !v.Slot.Rank().Less(types.Rank{Epoch: e, View: 6}) {
			once.Do(func() { close(reached) })
			<-release
		}
	}
	defer func() { cl.signed = nil }()
	cl.run(1)
	defer cl.stop(1)
	defer close(release)
	cl.driveTo(0, cl.start.Params.First(e)-2)
	select {
	case <-reached:
	case <-time.After(2 * time.Minute):
		cl.t.Error("the chain did not reach the epoch")
	}
	cl.stops[1]()
}

// servedHistory returns the number of requests for chain data that a node has served, and the size of its responses.
func servedHistory(t testing.TB, n *Node) (requests, bytes float64) {
	t.Helper()
	families, err := n.registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	history := []string{protoData.Name, protoRanges.Name, "blocks", "table", "hand-over", "coin", "schedule",
		"epoch-records", "epoch-start", "block-tree"}
	for _, family := range families {
		for _, m := range family.GetMetric() {
			labels := map[string]string{}
			for _, l := range m.GetLabel() {
				labels[l.GetName()] = l.GetValue()
			}
			switch name := family.GetName(); {
			case !slices.Contains(history, labels["protocol"]):
			case name == "espresso_p2p_requests_total" && labels["side"] == "served":
				requests += m.GetCounter().GetValue()
			case name == "espresso_p2p_served_bytes_total":
				bytes += m.GetCounter().GetValue()
			}
		}
	}
	return requests, bytes
}

// syncCost starts operator 2 with an empty store, and returns what operator 0 serves until the new node has indexed
// the tip.
func (cl *cluster) syncCost() (requests, bytes float64) {
	cl.t.Helper()
	if err := os.RemoveAll(filepath.Join(cl.dirs[2], "store")); err != nil {
		cl.t.Fatal(err)
	}
	requestsBefore, bytesBefore := servedHistory(cl.t, cl.nodes[0])
	cl.run(2)
	cl.await(2, cl.nodes[0].disk.Tip().Height)
	cl.stop(2)
	requests, bytes = servedHistory(cl.t, cl.nodes[0])
	return requests - requestsBefore, bytes - bytesBefore
}

// Both chains are older than the retention period, whose blocks an operator always fetches.
func TestOperatorSyncCostDoesNotGrowWithTheChain(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	configure := func(c *Config) {
		if c.Name == "node2" {
			c.Storage.Retention = 1
		}
	}
	runCluster(t, 3, configure, func(t *testing.T, w *cluster) {
		w.members[2].Weight = 1
		l1 := w.withCheckpoints(2)
		short, long := types.Epoch(4), testsize.Choose[types.Epoch](40, 8)
		w.run(0)
		w.haltIn(short)
		l1.Post(t, w.nodes[0].disk, w.start.Params.First(short-1)+8)
		requests, bytes := w.syncCost()
		w.haltIn(long)
		l1.Post(t, w.nodes[0].disk, w.start.Params.First(long-1)+8)
		// A node sometimes requests the same blocks twice, which has nothing to do with the length of the chain.
		longRequests, longBytes := w.syncCost()
		againRequests, againBytes := w.syncCost()
		longRequests, longBytes = min(longRequests, againRequests), min(longBytes, againBytes)
		t.Logf("%d epochs: %.0f requests, %.0f bytes; %d epochs: %.0f requests, %.0f bytes", short, requests, bytes,
			long, longRequests, longBytes)
		if bytes == 0 || longRequests > 1.5*requests || longBytes > 1.5*bytes {
			t.Error("the longer chain costs more than 1.5 times as much")
		}
	})
}
