package proposer

import (
	"context"
	"time"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
)

// batchState returns the number of views that this node has entered, and whether it may have a quorum store its pending
// transactions in batches. Only a signing member of the current committee may, unless it is a leaf. Any other node
// sends its transactions to leaders, to collectors or to its hubs.
func (p *Proposer) batchState() (views uint64, member bool) {
	epoch, views := p.cfg.Progress.EpochAndViews()
	return views, p.cfg.Tables.Membership(epoch).Member && !p.cfg.Silent() && !p.isLeaf()
}

// reportWaiting tells the state machine which pending transactions a quorum has stored, so that it can detect
// censorship (Rule R7(c)). It waits briefly after each change, because most are ordered by then and their certificates
// never need to be checked.
func (p *Proposer) reportWaiting(ctx context.Context, deliver func(context.Context, hotshot.Event) error) error {
	var lag indexLag
	for reported, current := 0, true; ; {
		if reported == 0 && current { // Otherwise poll, because a stalled indexer causes no notification.
			select {
			case <-ctx.Done():
				return ctx.Err()
			case <-p.waiting:
			}
		}
		if err := clock.Sleep(ctx, p.cfg.ViewTimeout/8); err != nil {
			return err
		}
		var list []types.Hash
		// Report no transactions if the indexer is behind, because they may already be decided. This node would
		// otherwise time out the era of honest leaders, and stop voting.
		indexed, tip := p.cfg.Progress.IndexedHeight(), p.cfg.Disk.Tip().Height
		if current = lag.update(indexed, tip, p.cfg.Now()) < p.cfg.ViewTimeout && tip <= indexed+maxUnindexed; current {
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

// indexLag measures how long the indexer takes to reach a decided height.
type indexLag struct {
	height types.Height
	since  time.Time
}

// update returns how long the indexer has been below the measured height. Once it is there, tip is measured next.
func (l *indexLag) update(indexed, tip types.Height, now time.Time) time.Duration {
	if indexed >= l.height {
		l.height, l.since = tip, now
	}
	return now.Sub(l.since)
}
