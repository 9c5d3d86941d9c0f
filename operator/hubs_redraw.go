package operator

import (
	"context"
	"time"

	"github.com/espresso-avs/espresso/core/mempool/batch"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
)

// This file follows the hubs that are drawn within an epoch (docs/internals/hubs.md#a-new-draw).

// drawPoll is the time between two checks for a new draw. Its hubs only lead after a whole fallback era.
const drawPoll = 100 * time.Millisecond

// term returns the current epoch and its current draw of hubs (see batch.Term).
func (n *Node) term() types.Epoch {
	e := n.progress.Epoch()
	if hubs := n.tables.Hubs(e); hubs != nil {
		return batch.Term(e, hubs.Draw())
	}
	return e
}

// followDraws expires the batches after each new draw, and lets a new hub start to retrieve its window. It returns when
// ctx ends or the disk fails.
func (n *Node) followDraws(ctx context.Context) error {
	for entered := types.Epoch(0); clock.Sleep(ctx, drawPoll) == nil; {
		term := n.term()
		if _, draw := batch.SplitTerm(term); draw == 0 || term == entered {
			continue
		}
		entered = term
		n.indexer.Wake()
		if err := n.batches.EnterEpoch(term); err != nil {
			return err
		}
	}
	return ctx.Err()
}
