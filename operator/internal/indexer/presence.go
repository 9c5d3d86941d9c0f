package indexer

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/store"
)

const (
	// presencesKey stores the periods in which the node may have exchanged the transactions that it holds.
	presencesKey = "presence/2"
	// singlePresenceKey was written by earlier versions, which stored one period and cannot read more.
	singlePresenceKey = "presence"
	// maxPresences limits the number of periods. If there are more, the last one grows.
	maxPresences = 16
	// presenceStep is the precision of the stored periods.
	presenceStep = 10 * time.Second
)

// presence is a period in which the node may have exchanged transactions. The blocks from that period and the next
// SettleBlocks may contain them. It starts with the duplicate window.
type presence struct{ from, to time.Time }

// checkedAt returns p, unless it lies in the future. The clock was then ahead, so the presence has no known start.
func (p presence) checkedAt(now time.Time) presence {
	if now = now.Round(0); p.from.After(now) || p.to.After(now.Add(maxClockOffset)) { // Round drops monotonic time.
		return presence{to: now}
	}
	return p
}

// presences is a list of periods, with the latest one last.
type presences []presence

// with returns a copy of the list that also covers p.
func (list presences) with(p presence) presences {
	if last := len(list) - 1; last >= 0 && (len(list) >= maxPresences || !p.from.After(list[last].to)) {
		p, list = presence{earlier(p.from, list[last].from), later(p.to, list[last].to)}, list[:last]
	}
	return append(slices.Clip(list), p)
}

// startsBetween reports whether a period starts after block a, and not after block b.
func (list presences) startsBetween(a, b *types.Block) bool {
	return slices.ContainsFunc(list, func(p presence) bool {
		return ProposedAt(a).Before(p.from) && !ProposedAt(b).Before(p.from)
	})
}

// encode extends each period to multiples of presenceStep. A longer period only makes the node index more blocks.
func (list presences) encode() []byte {
	w := types.Writer{}
	for _, p := range list {
		w.U64(uint64(p.from.Truncate(presenceStep).UnixMilli()))
		w.U64(uint64(p.to.Add(presenceStep - 1).Truncate(presenceStep).UnixMilli()))
	}
	return w.Bytes()
}

// loadPresences returns the stored periods, which are at least one. Version 0.4.0 stored none, so the result is then
// one period without a start.
func loadPresences(disk *store.Store, now time.Time) (list presences, err error) {
	raw, err := disk.Meta(presencesKey)
	if errors.Is(err, store.ErrNotFound) {
		raw, err = disk.Meta(singlePresenceKey)
	}
	if errors.Is(err, store.ErrNotFound) {
		return presences{{}}, nil
	}
	r := types.NewReader(raw)
	for len(list) == 0 || r.Len() > 0 && r.Err() == nil {
		list = list.with(presence{time.UnixMilli(int64(r.U64())), time.UnixMilli(int64(r.U64()))}.checkedAt(now))
	}
	if err := cmp.Or(err, r.Finish()); err != nil {
		return nil, fmt.Errorf("read the time of the node's last run: %w", err)
	}
	return list, nil
}

// earlier returns the time with the lower wall clock reading, because block timestamps are not monotonic times.
func earlier(a, b time.Time) time.Time {
	return slices.MinFunc([]time.Time{a.Round(0), b.Round(0)}, time.Time.Compare)
}

// later returns the time with the higher wall clock reading.
func later(a, b time.Time) time.Time {
	return slices.MaxFunc([]time.Time{a.Round(0), b.Round(0)}, time.Time.Compare)
}
