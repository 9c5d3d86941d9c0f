package operator

import (
	"context"
	"time"

	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/operator/internal/indexer"
)

const absencePoll = time.Second

// noteAbsent records that an absence has begun, and lasts until now.
func (n *Node) noteAbsent() {
	a := indexer.Absence{Until: n.deps.Now()}
	pending, _ := n.pool.Size()
	if held, _, _ := n.batches.Size(); pending+held > 0 || n.fairOrder != nil && n.fairOrder.Holds() {
		a.Settled = n.disk.Tip().Height + indexer.SettleBlocks
	}
	n.indexer.SetAbsence(a)
}

// watchAbsence records when the node has no peer, until ctx ends.
func (n *Node) watchAbsence(ctx context.Context) error {
	for wasAbsent := true; clock.Sleep(ctx, absencePoll) == nil; {
		isAbsent := n.network.Connected() == 0
		if isAbsent && wasAbsent { // No peer has the transactions that the node has accepted meanwhile.
			n.indexer.SetAbsence(indexer.Absence{Until: n.deps.Now(), Settled: n.indexer.Absence().Settled})
		} else if isAbsent {
			n.noteAbsent()
		}
		wasAbsent = isAbsent
	}
	return ctx.Err()
}
