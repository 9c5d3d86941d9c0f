package simulation

import (
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/operator"
	"github.com/espresso-avs/espresso/operator/internal/inspect"
)

// slowBeacon makes the VDF take the given time on the nodes from index first on, and an hour on the others.
func slowBeacon(first int, evaluation time.Duration) func(*wan, int, *operator.Dependencies) {
	return func(_ *wan, i int, deps *operator.Dependencies) {
		took := evaluation
		if i < first {
			took = time.Hour
		}
		inspect.HooksOf(deps).SquaringDelay = took / time.Duration(deps.Start.Params.BeaconSteps)
	}
}

// scheduleAtTip returns the epoch schedule of node 0.
func (w *wan) scheduleAtTip() hotshot.Agenda {
	a, err := hotshot.DecodeAgenda(w.nodes[0].Disk.Tip().Agenda)
	w.must(err)
	return a
}

// gauge returns a metric of node 0, or -1 if it has none.
func (w *wan) gauge(name string) float64 {
	families, err := w.nodes[0].Registry.Gather()
	w.must(err)
	for _, family := range families {
		if family.GetName() == name {
			return family.GetMetric()[0].GetGauge().GetValue()
		}
	}
	return -1
}

// Only leaves can finish the VDF, which takes several epochs. They never lead.
func TestWideAreaBeaconOutlastsEpochsAndReachesTheHubs(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	settings := "n=5,hubs=1,closed=2,skew=-1.3,epoch=32,kB=0,consensus.view_timeout=1s"
	runWANWith(t, settings, slowBeacon(3, 30*time.Second), func(t *testing.T, w *wan) {
		w.until("a dealt coin", func() bool { return !w.scheduleAtTip().Next.Coin.IsZero() })
		if a := w.scheduleAtTip(); !a.Next.AwaitsBeacon() || a.Next.BeaconInput != a.Now.BeaconInput {
			t.Errorf("the dealing for epoch %d has waited for the beacon", a.Next.Epoch)
		}
		w.until("an output", func() bool { return !w.scheduleAtTip().Now.BeaconOutput.IsZero() })
		child, err := w.nodes[0].Disk.BlockAt(w.start.Params.Root(0) + 1)
		w.must(err)
		if a := w.scheduleAtTip(); a.Now.Epoch < 4 || a.Now.BeaconInput != child.Header.BeaconInput {
			t.Errorf("epoch %d has the first output, for the input %s", a.Now.Epoch, a.Now.BeaconInput)
		}
	})
}

func TestWideAreaNodeReportsAMissedBeaconBeforeProtocol6(t *testing.T) {
	t.Parallel()
	runWANWith(t, "n=4,epoch=16,kB=0,protocol=5", slowBeacon(0, time.Minute), func(t *testing.T, w *wan) {
		for epoch, want := range []float64{0, 0, 1} {
			w.until("the next epoch", func() bool {
				return w.nodes[0].Disk.Tip().Height > w.start.Params.First(types.Epoch(epoch))+2
			})
			if got := w.gauge("espresso_beacon_output_missed"); got != want {
				t.Errorf("epoch %d: the metric is %v, want %v", epoch, got, want)
			}
		}
	})
}
