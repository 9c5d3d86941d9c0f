package simulation

import (
	"testing"

	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// selectHubs gives every node a release notice, and runs the network until the last node has decided a block with or
// without hubs, as the notice selects.
func (w *wan) selectHubs(from uint16) {
	w.t.Helper()
	for _, node := range w.nodes {
		node.Upgrade.NoteRelease(registry.Release{Protocol: types.ProtocolHubs,
			Version: registry.VersionWithHubs("v1.0.0", types.ProtocolHubs, from)})
	}
	upgrade := w.nodes[len(w.nodes)-1].Upgrade
	for i := 0; upgrade.Status().Hubs.Active != (from != types.NoHubs); i++ {
		if r := w.play("for=2"); i == 40 {
			w.t.Fatalf("the network reached %s, and the status is %+v", r.Rank, upgrade.Status())
		}
	}
}

// Six operators form two groups, and all of them are hubs unless they have no socket. The signature of that leaf is
// needed to turn the hubs off.
func TestWideAreaNetworkSelectsHubsAndTurnsThemOff(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	runWAN(t, "n=6,closed=1,epoch=16,kB=2", func(t *testing.T, w *wan) {
		w.selectHubs(5)
		w.selectHubs(types.NoHubs)
		before := w.nodes[0].Progress.IndexedHeight()
		if w.play("for=3"); w.nodes[0].Progress.IndexedHeight() == before {
			t.Error("the chain has stalled after the last epoch with hubs")
		}
	})
}

func TestWideAreaLeafServesTheSignaturesOfAllOperators(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	const operators = 10
	runWAN(t, "n=10,hubs=1,closed=2,far=2,epoch=24,kB=2", func(t *testing.T, w *wan) {
		leaf, root := w.nodes[operators-1], w.start.Params.Root(0)
		for i := 0; leaf.Progress.IndexedHeight() < 34; i++ {
			if w.play("for=2"); i == 40 {
				t.Fatal("the chain is too slow")
			}
		}
		w.play("for=5")
		for _, h := range []types.Height{root, 32} {
			list, err := leaf.Consensus.FullCheckpoints(h)
			if err != nil || len(list) == 0 || list[0].Parent.Height != h || list[0].Cert.Signers.Count() != operators {
				t.Errorf("the full certificates up to height %d are %v: %v", h, list, err)
			}
		}
		for attempt := 0; ; attempt++ { // Nodes sign different statements while an epoch starts.
			r, err := leaf.NewView().Resumption(t.Context())
			if w.must(err); len(r.Signatures) == operators {
				break
			}
			if w.play("for=3"); attempt == 3 {
				t.Fatalf("%d operators have signed to resume the light client", len(r.Signatures))
			}
		}
	})
}
