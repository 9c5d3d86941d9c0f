package devnet

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
)

// checkBlockGaps returns an error if a view had no block, because all nodes keep running during the churn. One view in
// a row may be lost while the compromised key holds an operator's connection, because that node's messages on the
// connection are lost. The time between blocks is only reported, because it depends on the machine.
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
	if p.firstLoss > 0 {
		return fmt.Errorf("the views before block %d had no block, although every leader was online; the view "+
			"timeout is %s", p.firstLoss, d.cfg.Timeout)
	}
	return nil
}

// blockGaps describes how steadily the chain grew. gap is the longest time between the timestamps of two consecutive
// blocks, at is the height of the later one, and lost is the number of views without a block.
type blockGaps struct {
	gap           time.Duration
	at, tip       types.Height
	lost          types.View
	firstLoss     types.Height  // the first block after lost views that the compromised key does not explain, or 0
	doubleSignGap time.Duration // the longest gap while a key signed twice, which gap excludes
	joinGap       time.Duration // the longest gap while a new operator caught up, which gap includes
}

func (b *blockGaps) take(parent, block *types.Words, joinSpan, doubleSignSpan timeSpan) {
	from, until := time.UnixMilli(int64(parent.Header.TimestampMs)), time.UnixMilli(int64(block.Header.TimestampMs))
	gap := until.Sub(from)
	if joinSpan.overlaps(from, until) {
		b.joinGap = max(b.joinGap, gap)
	}
	var excused types.View
	switch {
	case doubleSignSpan.overlaps(from, until):
		b.doubleSignGap, excused = max(b.doubleSignGap, gap), 1
	case gap > b.gap:
		b.gap, b.at = gap, block.Height
	}
	lost := lostViews(parent.Slot, block.Slot)
	if b.lost += lost; lost > excused && b.firstLoss == 0 {
		b.firstLoss = block.Height
	}
}

// lostViews returns the number of views without a block between the slots of two consecutive blocks. Each era that has
// ended counts as one, because an era only ends by a timeout or after a fallback.
func lostViews(parent, block types.Slot) types.View {
	if parent.Epoch != block.Epoch {
		parent = types.Slot{} // An epoch starts with view 1 of era 0.
	}
	if parent.Era != block.Era {
		return types.View(block.Era - parent.Era)
	}
	return block.View - parent.View - 1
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
