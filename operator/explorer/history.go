package explorer

import (
	"context"
	"time"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
)

const (
	historyIntervals = 60
	historySamples   = 64 // blocks that are read per interval
	historyTTL       = time.Minute
)

// history is a cached result of Explorer.History.
type history struct {
	created   time.Time
	intervals []schema.HistoryInterval
}

// History returns the chain's activity in a recent period, or since its first block if that is later. The result is
// cached for a minute and must not be modified. Callers must use a small, fixed set of periods.
func (e *Explorer) History(ctx context.Context, period time.Duration) ([]schema.HistoryInterval, error) {
	select {
	case <-e.reports.token:
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	defer func() { e.reports.token <- struct{}{} }()
	now := e.cfg.Now()
	if h := e.reports.history[period]; h != nil && now.Sub(h.created).Abs() < historyTTL {
		return h.intervals, nil
	}
	since := uint64(max(0, now.Add(-period).UnixMilli()))
	intervals, err := readHistory(ctx, e.cfg.Chain, since, uint64(max(0, now.UnixMilli())))
	if err != nil {
		return nil, err
	}
	e.reports.history[period] = &history{now, intervals}
	return intervals, nil
}

func readHistory(ctx context.Context, chain Chain, since, until uint64) ([]schema.HistoryInterval, error) {
	out := []schema.HistoryInterval{}
	if chain.Tip() == 0 {
		return out, nil
	}
	oldest, err := firstSince(ctx, chain, 0)
	if err != nil {
		return nil, err
	}
	first, err := readEntry(ctx, chain, oldest)
	if err != nil {
		return nil, err
	}
	since = min(max(since, first.Timestamp), until)
	step := max(1000, (until-since)/historyIntervals)
	from, err := heightAt(ctx, chain, since)
	for start := since; err == nil && start+step <= until; start += step {
		var end types.Height
		if end, err = heightAt(ctx, chain, start+step); err != nil {
			break
		}
		interval := schema.HistoryInterval{Start: start, Duration: step, Blocks: uint64(end - min(from, end))}
		err = sampleInterval(ctx, chain, from, &interval)
		out, from = append(out, interval), end
	}
	return out, err
}

// heightAt returns the first stored height at or after a timestamp, or the height after the tip if the tip is older.
func heightAt(ctx context.Context, chain Chain, timestamp uint64) (types.Height, error) {
	h, err := firstSince(ctx, chain, timestamp)
	if err != nil {
		return 0, err
	}
	b, err := chain.Block(ctx, h)
	if err == nil && b.Header.TimestampMs < timestamp {
		h++
	}
	return h, err
}

// sampleInterval fills in an interval's totals from evenly spaced blocks.
func sampleInterval(ctx context.Context, chain Chain, from types.Height, out *schema.HistoryInterval) error {
	samples := min(out.Blocks, historySamples)
	for i := range samples {
		e, err := readEntry(ctx, chain, from+types.Height(i*out.Blocks/samples))
		if err != nil {
			return err
		}
		out.Transactions, out.Size = out.Transactions+e.Transactions, out.Size+e.Size
		out.Estimated = out.Estimated || e.Pruned
	}
	if samples < out.Blocks {
		out.Transactions, out.Size = out.Transactions*out.Blocks/samples, out.Size*out.Blocks/samples
		out.Estimated = true
	}
	return nil
}
