package simulation

import (
	"slices"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/epochs"
	"github.com/espresso-avs/espresso/operator/progress"
)

// followsTopology reports whether node i has the connections of its current and its next epoch, and no others. It
// returns false until the next epoch is known.
func (w *wan) followsTopology(i int) bool {
	node := w.nodes[i]
	current, _ := node.Tables.Table(node.Progress.Epoch())
	next, _, err := node.Epochs.Upcoming()
	if err != nil || next.Epoch() != current.Epoch()+1 {
		return false
	}
	want := map[types.OperatorIndex]bool{}
	own := types.OperatorIndex(i)
	for _, peer := range slices.Concat(current.Hubs().Peers(own), next.Hubs().Peers(own)) {
		if want[peer] = true; !node.Network.IsConnected(w.members[peer].Operator) {
			return false
		}
	}
	gateways := 0
	for peer := range types.OperatorIndex(len(w.members)) {
		connected := node.Network.IsConnected(w.members[peer].Operator)
		isGateway := current.Dialable().Bitmap().Has(peer)
		if connected && isGateway {
			gateways++
		}
		if connected && !want[peer] && !isGateway && !current.Dialable().Bitmap().Has(own) {
			return false
		}
	}
	const wanted = 8 // In a small network, every dialable operator is a gateway of every group.
	return gateways >= wanted && (current.Dialable().Bitmap().Has(own) || node.Network.Connected() <= len(want)+wanted)
}

// The last four operators have no socket, and do not listen.
func TestWideAreaHubsConnectByTopology(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	runWAN(t, "n=16,hubs=1,closed=4,epoch=24,kB=1,tx=200", func(t *testing.T, w *wan) {
		const leaf = 15
		epoch := w.nodes[0].Progress.Epoch
		checked := map[int]bool{}
		w.loadUntil("healthy nodes with the connections of the topology", func() bool {
			for i := range w.nodes {
				if !checked[i] && w.followsTopology(i) && w.service(i, progress.Network).Status == api.Up {
					checked[i] = true
				}
			}
			return len(checked) == len(w.nodes)
		})
		if role := w.views[leaf].Status().Role; role != string(epochs.RoleLeaf) {
			t.Errorf("the node has the role %q", role)
		}

		w.stop(leaf)
		back := epoch() + 3
		w.loadUntil("three more epochs", func() bool { return epoch() >= back })
		w.run(leaf)
		began := time.Now()
		w.loadUntil("the leaf to vote", func() bool {
			return w.nodes[leaf].Progress.Epoch() >= back && w.hasVoted(leaf)
		})
		t.Logf("the leaf voted %s after its restart, in epoch %d", time.Since(began), epoch())
		w.loadUntil("the leaf to drop its scouts", func() bool { return w.followsTopology(leaf) })
	})
}

// hasVoted reports whether the certificate that made node 0's newest block final has the vote of operator i.
func (w *wan) hasVoted(i int) bool {
	return w.nodes[0].Disk.Tip().Cert.Signers.Has(types.OperatorIndex(i))
}
