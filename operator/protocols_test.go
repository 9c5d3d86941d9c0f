package operator

import (
	"fmt"
	"testing"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/operator/internal/operatortest"
)

// Running networks still use the earlier protocols, and the other tests run the latest one. With each earlier protocol,
// the nodes order a transaction, restart, pass an epoch root, and order a censored transaction in a fallback era.
func TestNodesRunEveryEarlierProtocol(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	for protocol := types.ProtocolBase; protocol < operatortest.NewestProtocol; protocol++ {
		t.Run(fmt.Sprint(protocol), func(t *testing.T) {
			runCluster(t, 4, nil, func(t *testing.T, w *cluster) {
				w.start.Protocol = protocol
				w.setGenesis(shortEpochs(), 4)
				w.l1 = newChangingL1(w, w.members)
				w.empty = func(s types.Slot) bool { return s.Epoch >= 2 && s.Era.Steady() }
				w.runAll()
				w.awaitTransaction(3, w.submit(0, 1, "before the restart"))
				w.stop(3)
				w.awaitTransaction(1, w.submit(0, 1, "with one node offline"))
				w.run(3)
				w.awaitEpoch(3, 2)
				w.stop(2) // From now on, every decision needs the node that restarted.
				b, _ := w.block(0, w.awaitTransaction(0, w.submit(3, 1, "left out")))
				if table, _ := w.nodes[0].tables.Table(b.Slot.Epoch); b.Slot.Era.Steady() ||
					table.Protocol() != protocol {
					t.Errorf("ordered in %s, with protocol %d", b.Slot, table.Protocol())
				}
			})
		})
	}
}
