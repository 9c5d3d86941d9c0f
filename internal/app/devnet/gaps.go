package devnet

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
)

// checkBlockGaps returns an error if two consecutive blocks are more than one view timeout apart. All nodes keep
// running during the churn, so no leader is offline. An offline leader would cost 1.5 timeouts, because the previous
// leader broadcasts its certificate after half a timeout (Rule R3), and only then does the timeout of Rule R4 begin.
// The limit is doubled while the compromised key holds an operator's connection, because that node's messages on the
// connection are lost.
func (d *Network) checkBlockGaps(ctx context.Context) error {
	p, err := d.measureGaps(ctx)
	if err != nil {
		return err
	}
	d.events.emit("gap", map[string]any{"longest_ms": p.gap.Milliseconds(), "height": p.at, "blocks": p.tip,
		"lost_views": p.lost, "with_thief_ms": p.doubleSignGap.Milliseconds(),
		"while_joining_ms": p.joinGap.Milliseconds(), "view_timeout_ms": d.cfg.Timeout.Milliseconds()},
		"the longest gap among %d blocks was %s, at height %d; %d views had no block; the view timeout is %s; "+
			"this includes gaps of up to %s while the new operator started, but not of %s while a key signed twice",
		p.tip, p.gap, p.at, p.lost, d.cfg.Timeout, p.joinGap, p.doubleSignGap)
	if p.doubleSignGap > 2*d.cfg.Timeout {
		return fmt.Errorf("no block for %s while the compromised key held an operator's connection; the view timeout "+
			"is %s",
			p.doubleSignGap, d.cfg.Timeout)
	}
	if p.gap > d.cfg.Timeout {
		return fmt.Errorf("block %d came %s after its parent; the view timeout is %s", p.at, p.gap, d.cfg.Timeout)
	}
	return nil
}

// blockGaps describes how steadily the chain grew. gap is the longest time between the timestamps of two consecutive
// blocks, at is the height of the later one, and lost is the number of views without a block.
type blockGaps struct {
	gap           time.Duration
	at, tip       types.Height
	lost          types.View
	doubleSignGap time.Duration // the longest gap while a key signed twice, which gap excludes
	joinGap       time.Duration // the longest gap while a new operator caught up, which gap includes
}

func (b *blockGaps) take(parent, block *types.Words, joinSpan, doubleSignSpan timeSpan) {
	from, until := time.UnixMilli(int64(parent.Header.TimestampMs)), time.UnixMilli(int64(block.Header.TimestampMs))
	gap := until.Sub(from)
	if joinSpan.overlaps(from, until) {
		b.joinGap = max(b.joinGap, gap)
	}
	switch {
	case doubleSignSpan.overlaps(from, until):
		b.doubleSignGap = max(b.doubleSignGap, gap)
	case gap > b.gap:
		b.gap, b.at = gap, block.Height
	}
}

func (d *Network) measureGaps(ctx context.Context) (p blockGaps, err error) {
	if p.tip, err = d.stableOperators()[0].Height(ctx); err != nil {
		return p, err
	}
	var last types.Words
	done := errors.New("reached the last header")
	err = d.stableOperators()[0].Headers(ctx, 1, func(h *schema.Header) error {
		words := h.Words()
		if last.Height > 0 {
			p.take(&last, &words, d.joinSpan, d.doubleSignSpan)
		}
		if words.Slot.Epoch == last.Slot.Epoch && words.Slot.Era == last.Slot.Era {
			p.lost += words.Slot.View - last.Slot.View - 1
		}
		if last = words; words.Height >= p.tip {
			return done
		}
		return nil
	})
	if !errors.Is(err, done) {
		return p, fmt.Errorf("read headers: %w", err)
	}
	return p, nil
}
