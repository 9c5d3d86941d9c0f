package operator

import (
	"context"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/availability"
)

// This file wires storage.shares_only (docs/internals/tiramisu.md, "What an operator keeps").

// reopenEpoch loads the stake table of a past epoch if necessary, and reports whether the epoch is open.
func (n *Node) reopenEpoch(e types.Epoch) bool {
	_, open := n.tables.TableOrStored(e)
	return open
}

// daCommittee returns the members of an epoch's DA committee, or nil if it has none.
func (n *Node) daCommittee(e types.Epoch) []types.OperatorIndex {
	com, ok := n.tables.Mascarpone(e)
	if !ok && n.reopenEpoch(e) {
		com, ok = n.tables.Mascarpone(e)
	}
	if !ok {
		return nil
	}
	return com.Members()
}

// openPayloadReader sets how the API reads payloads. A node that deletes or omits payloads fetches them within limits,
// and does not store them.
func (n *Node) openPayloadReader() error {
	reader := availability.NewReader(n.data, max(1, n.cfg.Storage.FetchMBPerSec)<<20, n.retainedBlock)
	n.readPayload = func(ctx context.Context, b *types.Block) (*availability.Data, error) {
		switch {
		case b.WithHubs() && !n.retain.Archive:
			return n.indexer.ReadOmitted(ctx, b, reader.Read)
		case n.cfg.Storage.sharesOnly():
			return reader.Read(ctx, b)
		}
		return n.data.Retrieve(ctx, b)
	}
	fetched := func() float64 { return float64(reader.Fetched()) }
	return n.registry.Register(prometheus.NewCounterFunc(prometheus.CounterOpts{
		Name: "espresso_store_fetched_bytes_total",
		Help: "Bytes of deleted payloads that were fetched from peers for API requests (storage.shares_only).",
	}, fetched))
}

// retainedBlock returns the indexed block at height h, or nil if there is none or it is past the retention period.
func (n *Node) retainedBlock(h types.Height) *types.Block {
	if h > n.progress.IndexedHeight() {
		return nil
	}
	b, err := n.disk.BlockAt(h)
	if err != nil {
		return nil
	}
	if expired, err := n.disk.Expired(b, n.retain); err != nil || expired {
		return nil
	}
	return b
}
