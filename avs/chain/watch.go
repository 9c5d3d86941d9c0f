package chain

import (
	"context"
	"errors"
	"time"

	"github.com/espresso-avs/espresso/avs/ethrpc"
	"github.com/espresso-avs/espresso/core/types"
)

// Watch sends the current finalized block, and then each newer one, until ctx ends and the channel is closed. A slow
// reader skips intermediate blocks but always receives the latest one. Errors are logged and retried. That includes
// ErrConflict, during which nothing is sent.
func (c *Chain) Watch(ctx context.Context) <-chan types.L1Ref {
	out := make(chan types.L1Ref, 1)
	go func() {
		defer close(out)
		timer := time.NewTimer(0)
		defer timer.Stop()
		var sent types.L1Ref
		var finality finalityTimer
		for {
			select {
			case <-ctx.Done():
				return
			case <-timer.C:
			}
			ref, err := c.Finalized(ctx)
			switch {
			case ctx.Err() != nil:
				return
			case errors.Is(err, ErrConflict):
				c.cfg.Log.Error().Err(err).Msg("conflicting finalized Ethereum history: check the RPC providers")
			case err != nil:
				c.cfg.Log.Warn().Err(err).Msg("failed to read the finalized Ethereum block")
			case ref != sent:
				finality.observe(ref.Number, time.Now())
				replace(out, ref)
				sent = ref
			}
			timer.Reset(finality.next(c.cfg.Interval, time.Now()))
		}
	}()
	return out
}

// slotsPerEpoch is the number of blocks that Ethereum finalizes at a time, which happens every 6.4 minutes.
const slotsPerEpoch = 32

// finalityTimer estimates when finality will next advance, from the time of the last advance and the length of an
// epoch. It makes no estimate for chains that finalize a few blocks at a time, such as the devnet.
type finalityTimer struct {
	number uint64
	at     time.Time
	took   time.Duration // The time that the last advance took, or 0 if it was not a whole epoch.
	epoch  time.Duration // The estimate, or 0 if there is none.
}

// observe records that finality has advanced. There is only an estimate if this advance took about as long as the
// previous one. A late advance may have been delayed by an outage, and the next one can then follow at any time.
func (f *finalityTimer) observe(number uint64, now time.Time) {
	took, usual := now.Sub(f.at), min(f.took, slotsPerEpoch*ethrpc.Slot)
	if f.at.IsZero() || number < f.number+slotsPerEpoch/2 {
		took = 0
	}
	if f.epoch = 0; took <= usual+usual/8 {
		f.epoch = min(took, usual)
	}
	f.number, f.at, f.took = number, now, took
}

// next returns the delay until the next poll. It waits until shortly before the next epoch can be finalized, and then
// polls once per Ethereum slot.
func (f *finalityTimer) next(interval time.Duration, now time.Time) time.Duration {
	if f.epoch == 0 {
		return interval
	}
	return max(interval, f.epoch*8/10-now.Sub(f.at), f.epoch/slotsPerEpoch)
}

// replace sends ref on a channel of capacity 1, and discards any unread older value. There must be only one sender.
func replace(out chan types.L1Ref, ref types.L1Ref) {
	select {
	case <-out:
	default:
	}
	out <- ref
}
