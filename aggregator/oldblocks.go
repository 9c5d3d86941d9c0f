package aggregator

import (
	"math/big"
	"time"

	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/avs/revert"
	"github.com/espresso-avs/espresso/core/types"
)

// A strict light client limits how quickly checkpoints of old blocks can follow each other, so that they cannot keep a
// recent block out. Epoch roots are exempt. This file makes the aggregator wait instead of retrying.

// maxBlockAge is the age above which a strict light client counts a block as old (Checkpoints.MAX_AGE).
const maxBlockAge = 5 * time.Minute

// mayBeOld reports whether the light client may count a block as old by the time that a transaction is mined.
func mayBeOld(b *types.Words, l1 *l1State) bool {
	return l1.strict && l1.now.Sub(blockTime(b)) > maxBlockAge-inclusionTime
}

// oldBlockDelay is the light client's last rejection of an old block. It is not stored, because a rejection is free.
type oldBlockDelay struct {
	height types.Height // The rejected block.
	until  time.Time    // When the light client accepts any old block again.
}

// parseOldBlockDelay returns the delay that a checkpoint's simulation has reported, or false if it reported none.
func parseOldBlockDelay(p pendingPost, o poster.Outcome) (oldBlockDelay, bool) {
	if o.State != poster.Refused {
		return oldBlockDelay{}, false
	}
	reason := revert.Decode(o.Revert)
	if reason.Name != "OldBlockTooSoon" || len(reason.Args) != 1 {
		return oldBlockDelay{}, false
	}
	allowedAt, ok := reason.Args[0].(*big.Int)
	if !ok {
		return oldBlockDelay{}, false
	}
	return oldBlockDelay{height: p.Height, until: time.Unix(allowedAt.Int64(), 0)}, true
}

// appliesTo reports whether a checkpoint of this block should wait, unless it comes with an epoch root.
func (d oldBlockDelay) appliesTo(b *types.Words, l1 *l1State) bool {
	return l1.now.Before(d.until) && (b.Height <= d.height || mayBeOld(b, l1))
}
