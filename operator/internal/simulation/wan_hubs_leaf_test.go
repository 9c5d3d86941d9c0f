package simulation

import (
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/operator/epochs"
	"github.com/espresso-avs/espresso/operator/internal/inspect"
)

// countOrdered reads all payloads through the API of node i, and counts how often each transaction occurs.
func (w *wan) countOrdered(i int) map[types.Hash]int {
	counts := map[types.Hash]int{}
	for h, tip := types.Height(1), w.views[i].Tip(); h <= tip; h++ {
		b, err := w.views[i].Block(w.t.Context(), h)
		w.must(err)
		data, err := w.views[i].Payload(w.t.Context(), h)
		w.must(err)
		for _, tx := range payload.HashAll(data, b.Namespaces) {
			counts[tx]++
		}
	}
	return counts
}

// Operators 10 and 11 are always leaves, and the others change their roles. Each transaction goes to a permanent leaf,
// and every other one to a second node as well. One hub of the first leaf stops permanently.
func TestWideAreaLeavesGetEachTransactionOrderedOnce(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	runWAN(t, "n=12,hubs=1,closed=2,epoch=24", func(t *testing.T, w *wan) {
		const leaf = 10
		var accepted []types.Hash
		submit := func(i, serial int) error {
			tx := payload.Transaction{Namespace: types.NamespaceID(serial % 2), Data: fmt.Append(nil, "tx ", serial)}
			hash, err := w.views[i].Submit(t.Context(), tx)
			if err == nil {
				accepted = append(accepted, hash)
			}
			return err
		}
		for serial := 0; w.status(leaf).Rank.Epoch < 3; serial++ {
			if serial == 100 {
				hub := w.nodes[leaf].Tables.OwnHubs(w.status(leaf).Rank.Epoch)[0]
				w.stop(slices.IndexFunc(w.nodes, func(n *inspect.Node) bool { return n.Self == hub }))
			} else if serial > 1500 {
				t.Fatalf("the chain has only reached %s", w.status(leaf).Rank)
			}
			w.must(submit(leaf+serial%2, serial))
			if other := serial / 2 % leaf; serial > 100 && w.nodes[other] != nil {
				_ = submit(other, serial-serial%2*10_000) // The node may already hold a batch with this one.
			}
			time.Sleep(100 * time.Millisecond)
		}
		for began := time.Now(); slices.ContainsFunc(w.nodes, holdsTransactions); time.Sleep(100 * time.Millisecond) {
			if time.Since(began) > 30*time.Second {
				t.Fatalf("node %d still has pending transactions", slices.IndexFunc(w.nodes, holdsTransactions))
			}
		}
		time.Sleep(time.Second)
		counts := w.countOrdered(leaf)
		for _, hash := range accepted {
			if counts[hash] != 1 {
				t.Errorf("transaction %s was ordered %d times", hash, counts[hash])
			}
		}
		if _, err := w.views[leaf+1].Transaction(t.Context(), accepted[len(accepted)-1]); err != nil {
			t.Errorf("looking up the last transaction at a leaf: %v", err)
		}
		w.checkHoldsNoPayload(w.nodes[leaf])
	})
}

func holdsTransactions(node *inspect.Node) bool {
	if node == nil {
		return false
	}
	count, _ := node.Pool.Size()
	return count > 0
}

func (w *wan) checkHoldsNoPayload(node *inspect.Node) {
	w.t.Helper()
	if gaps := node.Indexer.Gaps().List(); len(gaps) > 0 || node.Tables.Role(node.Progress.Epoch()) != epochs.RoleLeaf {
		w.t.Errorf("the node is not a leaf, or has the gaps %v", gaps)
	}
	for h := types.Height(1); h <= node.Progress.IndexedHeight(); h++ {
		b, err := node.Disk.BlockAt(h)
		w.must(err)
		stored, err := node.Disk.HasPayload(b.Slot.Epoch, b.Header.Payload)
		if w.must(err); stored && b.Header.PayloadSize > 0 {
			w.t.Errorf("a leaf stores the payload of height %d", h)
		}
	}
}

// A leaf sells a rate, and every node is flooded with free data.
func TestWideAreaReservationAtALeafSurvivesAFlood(t *testing.T) {
	testsize.FullOnly(t)
	t.Parallel()
	settings := "n=8,hubs=1,closed=3,epoch=24,mbit=10,p2p.uplink_mbit=10,reservations.network_mbit=10," + wanSelling
	runWANWith(t, settings, acceptVouchers, func(t *testing.T, w *wan) {
		time.Sleep(time.Second)
		apis := w.openAPIs()
		tenant, free := apis.newTenant(1, 12, 7), apis.newTenant(2, 0, 6)
		tenant.observer, free.observer = w.nodes[0], w.nodes[0] // A leaf only learns of finality from its hubs.
		free.ns = firstFloodNamespace
		w.floodNodes(3000, 16384, 4, false)
		time.Sleep(3 * time.Second)
		var ofTenant, ofFree tenantResults
		var tenants sync.WaitGroup
		tenants.Go(func() { w.runTenant(tenant, 10*time.Second, &ofTenant) })
		tenants.Go(func() { w.runTenant(free, 10*time.Second, &ofFree) })
		tenants.Wait()
		if t.Logf("reserved: %v\nfree: %v", &ofTenant, &ofFree); !ofTenant.meets(6) {
			t.Error("want every reserved transaction to be final within 6 s")
		}
		if ofFree.meets(6) {
			t.Error("the flood had no effect")
		}
	})
}
