package operator

import (
	"context"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/operator/availability"
	"github.com/espresso-avs/espresso/operator/store"
)

// This file implements storage.shares_only (docs/internals/tiramisu.md, "What an operator keeps").

// maxTrimInterval is the longest time between two deletions of old payloads.
const maxTrimInterval = 10 * time.Second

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

// openPayloadReader sets how the API reads payloads. A node that deletes payloads fetches them within limits, and does
// not store them again.
func (n *Node) openPayloadReader() error {
	fetched := func() float64 { return 0 }
	n.readPayload = n.data.Retrieve
	if n.cfg.Storage.sharesOnly() {
		reader := availability.NewReader(n.data, n.cfg.Storage.FetchMBPerSec<<20, n.retainedBlock)
		n.readPayload, fetched = reader.Read, func() float64 { return float64(reader.Fetched()) }
	}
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

// recentSince returns the timestamp after which blocks keep their whole payloads.
func (n *Node) recentSince() uint64 {
	return uint64(max(0, n.deps.Now().Add(-n.cfg.Storage.RecentPayloads).UnixMilli()))
}

func (n *Node) isPastRecent(b *types.Block) bool {
	return n.cfg.Storage.sharesOnly() && b.Header.TimestampMs <= n.recentSince()
}

// trimPayloads periodically deletes the whole payloads of old, indexed blocks until ctx ends. A failure is retried, and
// does not stop the node, because it only delays freeing disk space.
func (n *Node) trimPayloads(ctx context.Context) error {
	if !n.cfg.Storage.sharesOnly() {
		return nil
	}
	for {
		if err := clock.Sleep(ctx, min(maxTrimInterval, n.cfg.Storage.RecentPayloads)); err != nil {
			return err
		}
		err := n.disk.Trim(ctx, store.TrimPolicy{Height: n.progress.IndexedHeight(), TimestampMs: n.recentSince(),
			Reduce: n.reducePayload})
		if err != nil && ctx.Err() == nil {
			n.deps.Log.Warn().Err(err).Msg("failed to delete old payloads for storage.shares_only, so their disk " +
				"space is not freed yet; retrying")
		}
	}
}

// reducePayload returns what this node must keep of an old payload. It keeps everything if the epoch's stake table is
// not stored, because it then cannot compute its share.
func (n *Node) reducePayload(ctx context.Context, e types.Epoch, commitment types.Hash) (store.Keep, error) {
	if !n.reopenEpoch(e) {
		return store.KeepPayload, nil
	}
	return n.data.Reduce(ctx, e, commitment)
}
