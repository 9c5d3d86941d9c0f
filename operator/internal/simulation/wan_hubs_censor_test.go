package simulation

import (
	"bytes"
	"context"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/operator/epochs"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// replaceHandler changes how node i serves a protocol until it restarts.
func (w *wan) replaceHandler(i int, name string, serve p2p.Serve) {
	w.nodes[i].Network.Handle(p2p.Protocol{Name: name, MaxRequest: 1 << 21, MaxResponse: 1 << 22,
		Timeout: 10 * time.Second, Concurrent: 64, PerPeer: 64, Rate: 1000}, serve)
}

func (w *wan) rejectRequests(i int, protocols ...string) {
	for _, name := range protocols {
		w.replaceHandler(i, name, func(context.Context, p2p.Caller, []byte) ([]byte, error) {
			return nil, p2p.ErrNotFound
		})
	}
}

// checkOrderedOnce submits a transaction to the last operator, whose requests to hubs all fail. It returns the era in
// which the chain is one round after the transaction became final.
func (w *wan) checkOrderedOnce() types.Era {
	leaf := len(w.nodes) - 1
	for i := range leaf {
		w.rejectRequests(i, "leaf-submit", "leaf-locate", "hubdata")
	}
	began := time.Now()
	hash, err := w.views[leaf].Submit(w.t.Context(), payload.Transaction{Namespace: 1, Data: make([]byte, 100_000)})
	w.must(err)
	w.until("the transaction to be final", func() bool { return !holdsTransactions(w.nodes[leaf]) })
	w.t.Logf("the transaction was final after %s, in %s", time.Since(began), w.status(leaf).Rank)
	time.Sleep(35 * time.Second)
	if count := w.countOrdered(0)[hash]; count != 1 {
		w.t.Errorf("the transaction was ordered %d times", count)
	}
	return w.status(leaf).Rank.Era
}

func TestWideAreaLeafGetsItsTransactionOrderedWithoutHubs(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	runWAN(t, "n=8,hubs=1,closed=2,epoch=1000", func(t *testing.T, w *wan) {
		if era := w.checkOrderedOnce(); era != 0 {
			t.Errorf("the chain is in era %d, although the leaders were honest", era)
		}
	})
}

// The hubs of era 0 cannot fetch the batch in that era, so they omit it. The leaves have most of the stake.
func TestWideAreaFallbackOrdersTheBatchThatLeadersOmit(t *testing.T) {
	testsize.FullOnly(t)
	t.Parallel()
	runWAN(t, "n=16,hubs=1,closed=6,skew=-0.5,epoch=1000", func(t *testing.T, w *wan) {
		first, _ := w.nodes[0].Tables.Table(0)
		for i, n := range w.nodes {
			w.replaceHandler(i, "data", func(ctx context.Context, from p2p.Caller, b []byte) ([]byte, error) {
				if n.Tables.Hubs(0).Draw() == 0 && epochs.RoleIn(first, from.Operator) == epochs.RoleHub {
					return nil, p2p.ErrNotFound
				}
				return n.Data.Serve(ctx, b)
			})
		}
		if era := w.checkOrderedOnce(); era != 2 {
			t.Errorf("the chain is in era %d, want one fallback era", era)
		}
	})
}

// The leaves have half of the stake, and two of them have a socket. The hubs do not even serve their own shares.
func TestWideAreaLeafRecoversAPayloadWithoutHubs(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	runWAN(t, "n=16,hubs=1,closed=6,epoch=1000,kB=20", func(t *testing.T, w *wan) {
		const leaf = 15
		var b *types.Block
		w.loadUntil("a payload", func() bool {
			b, _ = w.nodes[leaf].Disk.BlockAt(w.views[leaf].Tip())
			return b != nil && b.Header.PayloadSize > 0
		})
		time.Sleep(3 * time.Second)
		want, err := w.views[b.Header.Proposer].Payload(t.Context(), b.Height)
		w.must(err)
		for i, n := range w.nodes {
			if n.Tables.Role(0) == epochs.RoleHub {
				w.rejectRequests(i, "hubdata", "data", "payloads")
			}
		}
		if got, err := w.views[leaf].Payload(t.Context(), b.Height); err != nil || !bytes.Equal(got, want) {
			t.Errorf("the leaf read %d of %d bytes: %v", len(got), len(want), err)
		}
	})
}
