package simulation

import (
	"cmp"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/operator/internal/inspect"
)

// totalUsage returns the sum of all machines' counters.
func (w *wan) totalUsage() (total usage) {
	for _, m := range w.machines {
		total = total.plus(1, m.usage())
	}
	return total
}

// awaitDealtCoin waits until all nodes are in an epoch that has a dealt coin, and returns that epoch.
func (w *wan) awaitDealtCoin() types.Epoch {
	w.until("a dealt coin", func() bool {
		return !slices.ContainsFunc(w.nodes, func(n *inspect.Node) bool {
			table, ok := n.Tables.Table(n.Disk.Tip().Cert.Slot.Epoch)
			return !ok || table.Dealt() == nil
		})
	})
	return w.nodes[0].Progress.Epoch()
}

func (w *wan) isInFallbackEra() bool {
	for i := range w.nodes {
		if !w.status(i).Rank.Era.Steady() {
			return true
		}
	}
	return false
}

// A node's work in a fallback era is proportional to the number of lanes. Sixteen nodes with 12.5 times the costs
// therefore stand for 200 nodes with syncs of 10 ms. The variable FALLBACK_ERA replaces the settings of the network and
// those of the era. See docs/internals/performance.md.
func TestWideAreaFallbackEraOf200OperatorsTakesAtMost10Seconds(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	network, era, _ := strings.Cut(cmp.Or(os.Getenv("FALLBACK_ERA"), "n=16;cpu=12.5,sync=125"), ";")
	runWAN(t, "epoch=24,cpu=1,sync=10,kB=10,tx=2000,"+network, func(t *testing.T, w *wan) {
		epoch, n := w.awaitDealtCoin(), len(w.nodes)
		w.blockLeaders(func(b *types.Block) bool { return b.Slot.Era == 0 })
		w.loadUntil("a fallback era", w.isInFallbackEra)
		slow, err := w.setup.with(era)
		w.must(err)
		w.apply(slow)
		began, before, first := time.Now(), w.totalUsage(), w.nodes[0].Disk.Tip().Height
		w.loadUntil("a leader's final block at all nodes", func() bool {
			return !slices.ContainsFunc(w.nodes, func(node *inspect.Node) bool {
				tip, err := node.Disk.Block(node.Disk.Tip().Hash)
				w.must(err)
				return tip.Slot.Rank().Less(types.Rank{Epoch: epoch, Era: 2})
			})
		})
		took, used, laneBytes := time.Since(began), w.totalUsage().plus(-1, before), uint64(0)
		for h := first; h <= w.nodes[0].Disk.Tip().Height; h++ {
			b, err := w.nodes[0].Disk.BlockAt(h)
			if w.must(err); b.Slot.Lane != 0 {
				laneBytes += b.Header.PayloadSize
			}
		}
		t.Logf("the era took %v, and its elected lane has %d kB; per node: %d writes of the safety record, %d checks "+
			"and %v of unscaled CPU time", took, laneBytes/1000, used.Records/n, used.Checks/n,
			used.CPU/time.Duration(n))
		if took > 10*time.Second || used.Records/n > 2*n || laneBytes < 50_000 {
			t.Error("want at most 10 s and two writes per lane, for a lane of at least 50 kB")
		}
	})
}

// For five minutes, the machines are far too slow for the load, which continues afterward.
func TestWideAreaNetworkRecoversFromAnOverload(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	networks := map[string]string{"mesh": "n=7", "hubs": "n=10,hubs=1,closed=2,entry=10"}
	for name, network := range networks {
		for cause, overload := range map[string]string{"cpu": "cpu=400,cores=1", "disk": "sync=2500",
			"both": "cpu=2000,cores=1,sync=6000"} {
			t.Run(name+"/"+cause, func(t *testing.T) {
				if name != "mesh" || cause != "both" {
					testsize.FullOnly(t)
				}
				runWAN(t, "epoch=32,skew=0.5,cpu=1,sync=3,kB=4,tx=2000,"+network, func(t *testing.T, w *wan) {
					w.awaitDealtCoin()
					w.overload(5*time.Minute, overload)
					w.checkRecovery(simDeliveryLimit)
				})
			})
		}
	}
}

// overload submits the load to machines with the given settings, which must almost stop the chain.
func (w *wan) overload(d time.Duration, settings string) {
	slow, err := w.setup.with(settings)
	w.must(err)
	w.apply(slow)
	first := w.nodes[0].Disk.Tip().Height
	for range d / wanStep {
		w.submitDue(&slow)
		time.Sleep(wanStep)
	}
	blocks := w.nodes[0].Disk.Tip().Height - first
	if w.t.Logf("%s: %d blocks in %v, at %v", settings, blocks, d, w.status(0).Rank); float64(blocks) > d.Seconds()/3 {
		w.t.Fatal("the network was not overloaded")
	}
}

// checkRecovery restores the network's own settings. Within the limit, all nodes must be healthy and vote for a leader,
// and the measured transactions must be final. The latency must then be normal.
func (w *wan) checkRecovery(limit time.Duration) {
	w.apply(w.setup)
	began, height := time.Now(), w.nodes[0].Disk.Tip().Height
	w.loadUntil("the backlog", func() bool {
		w.collectSamples()
		return len(w.load.pending) == 0 || time.Since(w.load.pending[0].at) < 2*time.Second
	})
	for i, view := range w.views {
		w.loadUntil("a healthy node", func() bool {
			w.collectSamples()
			return view.Tip() > height+8 && w.status(i).Rank.Era.Steady() &&
				len((&simProcess{view: view}).problems()) == 0
		})
	}
	took := time.Since(began)
	w.t.Logf("the network recovered after %v", took)
	if r := w.play("for=5"); took > limit || r.Latency == 0 || r.Latency > 2 {
		w.t.Errorf("want a recovery within %v, and then a latency of at most 2 s", limit)
	}
}
