package aggregator_test

import (
	"context"
	"testing"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/aggregator"
	"github.com/espresso-avs/espresso/avs/poster"
)

// orphaningPoster is a transaction manager whose first transaction was confirmed and then removed by a deep reorg. Like
// the real one, it ignores a job that it has already confirmed.
type orphaningPoster struct {
	aggregator.Poster
	lost common.Hash
}

func (o *orphaningPoster) Submit(ctx context.Context, job poster.Job) error {
	if o.lost == (common.Hash{}) {
		o.lost = job.ID
	}
	if job.ID == o.lost {
		return nil
	}
	return o.Poster.Submit(ctx, job)
}

func (o *orphaningPoster) Outcome(id common.Hash) (poster.Outcome, bool) {
	if id == o.lost {
		return poster.Outcome{ID: id, State: poster.Confirmed, Tx: common.Hash{1}, Block: 1}, true
	}
	return o.Poster.Outcome(id)
}

// The calldata that posts an epoch root (the block that fixes a future stake table) stays the same until the root is on
// L1. After a reorg, the transaction manager would therefore ignore it as a duplicate, unless the job gets a new ID.
func anOrphanedCheckpointIsPostedAgain(t *testing.T, w *testChain) {
	p := w.newProcess(t)
	p.posts = func(real aggregator.Poster) aggregator.Poster { return &orphaningPoster{Poster: real} }
	p.start()
	defer p.kill()
	w.grow(t, 1)
	p.passInterval()
	p.step()
	p.passInterval()
	p.step()
	p.steps(3)
	w.wantFinal(t, w.height())
}
