package chain

import (
	"context"
	"errors"
	"time"

	"github.com/espresso-avs/espresso/avs/ethrpc"
	"github.com/espresso-avs/espresso/core/types"
)

// Watch reports the finalized block now and whenever it advances, until ctx ends; then the channel is closed. A slow
// reader misses blocks in between, never the newest one. Errors are logged and tried again; after ErrConflict, too, but
// nothing is sent while it lasts.
func (c *Chain) Watch(ctx context.Context) <-chan types.L1Ref {
	out := make(chan types.L1Ref, 1)
	go func() {
		defer close(out)
		timer := time.NewTimer(0)
		defer timer.Stop()
		var sent types.L1Ref
		var finality rhythm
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
				c.cfg.Log.Error().Err(err).Msg("ethereum history contradicts itself: check the rpc providers")
			case err != nil:
				c.cfg.Log.Warn().Err(err).Msg("finalized ethereum block unknown")
			case ref != sent:
				finality.beat(ref.Number, time.Now())
				replace(out, ref)
				sent = ref
			}
			timer.Reset(finality.next(c.cfg.Interval, time.Now()))
		}
	}()
	return out
}

// slots is how many blocks Ethereum finalizes at a time, every 6.4 minutes. In between there is nothing new.
const slots = 32

// rhythm is when finality moved, and how long an epoch of the chain takes, once that is known. Chains that finalize a
// few blocks at a time, such as the devnet, have no such pauses.
type rhythm struct {
	number uint64
	at     time.Time
	epoch  time.Duration
}

// beat notes that finality has moved. When it had stalled, the next epoch takes no longer for that.
func (r *rhythm) beat(number uint64, now time.Time) {
	blocks := number - min(number, r.number)
	if first := r.at.IsZero(); first || blocks < slots/2 {
		r.epoch = 0
	} else {
		r.epoch = min(now.Sub(r.at), now.Sub(r.at)*slots/time.Duration(blocks), slots*ethrpc.Slot)
	}
	r.number, r.at = number, now
}

// next is how long to wait for the next look: until shortly before the next epoch can be final, then a slot at a time.
func (r *rhythm) next(interval time.Duration, now time.Time) time.Duration {
	if r.epoch == 0 {
		return interval
	}
	return max(interval, r.epoch*8/10-now.Sub(r.at), r.epoch/slots)
}

// replace puts the value into the channel of one, over an unread older one. Only one goroutine sends.
func replace(out chan types.L1Ref, ref types.L1Ref) {
	select {
	case <-out:
	default:
	}
	out <- ref
}
