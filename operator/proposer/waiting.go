package proposer

import (
	"context"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
)

// batchState returns the number of views that this node has entered, and whether it may have a quorum store its pending
// transactions in batches. Only a signing member of the current committee may. Any other node forwards all of its
// transactions to leaders.
func (p *Proposer) batchState() (views uint64, member bool) {
	epoch, views := p.cfg.Progress.EpochAndViews()
	return views, p.cfg.Tables.Membership(epoch).Member && !p.cfg.Silent()
}

// reportWaiting tells the state machine which pending transactions a quorum has stored, so that it can detect
// censorship (Rule R7(c)). It waits briefly after each change, because most are ordered by then and their certificates
// never need to be checked.
func (p *Proposer) reportWaiting(ctx context.Context, deliver func(context.Context, hotshot.Event) error) error {
	for reported := 0; ; {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-p.waiting:
		}
		if err := clock.Sleep(ctx, p.cfg.ViewTimeout/8); err != nil {
			return err
		}
		var list []types.Hash
		// Report no transactions if the indexer is too far behind, because they may already be decided.
		if p.cfg.Disk.Tip().Height <= p.cfg.Progress.IndexedHeight()+maxUnindexed {
			var err error
			if list, err = p.cfg.Batches.Waiting(hotshot.MaxWaiting); err != nil {
				return err
			}
		}
		if reported+len(list) > 0 {
			if err := deliver(ctx, hotshot.WaitingTransactions{Transactions: list}); err != nil {
				return err
			}
		}
		reported = len(list)
	}
}
