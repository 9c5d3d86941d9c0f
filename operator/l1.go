package operator

import (
	"context"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/internal/l1reader"
)

// followL1 passes each newly finalized L1 block to the node's components, until ctx ends.
func (n *Node) followL1(ctx context.Context) error {
	var warned types.Epoch // The last epoch for which the stake table's coming expiry was logged.
	noteFinalized := func(ref types.L1Ref) {
		n.epochs.NoteFinalized(ref)
		n.releases.NoteFinalized(ref)
		n.electedGate.NoteFinalized(ref)
		n.l1Events.NoteFinalized(ref)
		n.operatorMetrics.NoteFinalized(ref)
		n.progress.Health.NoteFinalizedL1(ref.Number)
		e := n.progress.Epoch()
		end := n.deps.Start.Params.First(e + 1)
		n.progress.Health.NoteEpochProgress(e, uint64(end-min(end, n.progress.IndexedHeight())))
		if com, ok := n.tables.Table(e); ok && e > warned && !n.progress.Health.TableLasts(com) {
			warned = e
			n.deps.Log.Warn().Uint64("epoch", uint64(e)).Uint64("l1_block", ref.Number).
				Uint64("expires", com.Expires()).
				Msg("the stake table may expire before the epoch ends; if it does, no transactions are ordered " +
					"until the next epoch")
		}
	}
	return l1reader.Follow(ctx, n.deps.L1, n.tip.Header.L1.Number, noteFinalized, n.consensus.Deliver, n.deps.Log)
}
