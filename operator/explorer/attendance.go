package explorer

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
)

// Attendance is how often each operator signed and proposed. A day can have millions of blocks, so it is computed from
// evenly spaced samples of consecutive blocks.
const (
	sampleBlocks  = 64 // consecutive blocks per sample
	maxSamples    = 64
	attendanceTTL = time.Minute
	// minSilentBlocks is the number of blocks that an operator must miss in a row to count as silent. Missing a few is
	// normal, because a certificate only needs two thirds of the stake.
	minSilentBlocks = 16
)

// reports caches the results that cover long periods. Only the goroutine that holds the token may use the maps.
type reports struct {
	token      chan struct{}
	attendance map[time.Duration]*attendance
	history    map[time.Duration]*history
}

// attendance is the activity of all operators in a period, by epoch. It is immutable.
type attendance struct {
	created time.Time
	epochs  []*epochAttendance // in ascending order of epoch
}

type epochAttendance struct {
	epoch types.Epoch
	*record
	silent []uint64 // per operator, the blocks of the samples in which it neither signed nor proposed
}

// Attendance returns how often an operator signed and proposed in a recent period, as far as the node has the blocks.
// The result for each period is cached for a minute.
func (e *Explorer) Attendance(ctx context.Context, operator types.Address, last time.Duration) (*schema.Attendance,
	error) {
	select {
	case <-e.reports.token:
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	defer func() { e.reports.token <- struct{}{} }()
	a := e.reports.attendance[last]
	if now := e.cfg.Now(); a == nil || now.Sub(a.created).Abs() >= attendanceTTL {
		epochs, err := readAttendance(ctx, e.cfg.Chain, uint64(max(0, now.Add(-last).UnixMilli())))
		if err != nil {
			return nil, err
		}
		a = &attendance{created: now, epochs: epochs}
		e.reports.attendance[last] = a
	}
	out := &schema.Attendance{Operator: operator, Epochs: []schema.AttendedEpoch{}}
	for _, x := range a.epochs {
		out.Epochs = append(out.Epochs, x.by(operator))
	}
	return out, nil
}

func (x *epochAttendance) by(operator types.Address) schema.AttendedEpoch {
	out := schema.AttendedEpoch{Epoch: x.epoch, Since: x.first, Blocks: x.blocks}
	if x.members == nil {
		return out
	}
	if i, ok := x.members.Index(operator); ok {
		out.Member, out.Signed, out.Led, out.Silent = true, x.signed[i], x.led[i], x.silent[i]
	}
	return out
}

// readAttendance samples the blocks since a timestamp.
func readAttendance(ctx context.Context, chain Chain, since uint64) ([]*epochAttendance, error) {
	tip := chain.Tip()
	first, err := firstSince(ctx, chain, since)
	if err != nil {
		return nil, err
	}
	all := map[types.Epoch]*epochAttendance{}
	step := max(sampleBlocks, (tip-min(first, tip)+maxSamples-1)/maxSamples)
	for from := first; from < tip; from += step { // the tip's signers are unknown, because only its child carries them
		var entries []entry
		for h := from; h <= min(from+sampleBlocks, tip); h++ {
			e, err := readEntry(ctx, chain, h)
			if err != nil {
				return nil, err
			}
			entries = append(entries, e)
		}
		for epoch, r := range records(ctx, chain, entries) {
			if all[epoch] == nil {
				all[epoch] = &epochAttendance{epoch: epoch, record: newRecord(r.members),
					silent: make([]uint64, len(r.signed))}
			}
			all[epoch].merge(r)
		}
	}
	out := make([]*epochAttendance, 0, len(all))
	for _, x := range all {
		out = append(out, x)
	}
	slices.SortFunc(out, func(a, b *epochAttendance) int { return cmp.Compare(a.epoch, b.epoch) })
	return out, nil
}

// merge adds a later sample from the same epoch.
func (x *epochAttendance) merge(r *record) {
	if x.blocks == 0 {
		x.first = r.first
	}
	x.blocks += r.blocks
	for i := range min(len(x.signed), len(r.signed)) {
		x.signed[i], x.led[i] = x.signed[i]+r.signed[i], x.led[i]+r.led[i]
		if r.signed[i]+r.led[i] == 0 && r.blocks >= minSilentBlocks {
			x.silent[i] += r.blocks
		}
	}
}

// firstSince returns the height of the first stored block at or after a timestamp, or the tip if there is none.
func firstSince(ctx context.Context, chain Chain, since uint64) (types.Height, error) {
	low, high := types.Height(1), chain.Tip()
	for low < high {
		if err := ctx.Err(); err != nil {
			return 0, err
		}
		middle := low + (high-low)/2
		if b, err := chain.Block(ctx, middle); err == nil && b.Header.TimestampMs >= since {
			high = middle
		} else { // a missing block was pruned, or is older than this node
			low = middle + 1
		}
	}
	return low, nil
}
