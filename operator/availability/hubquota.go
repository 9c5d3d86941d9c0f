package availability

import (
	"maps"
	"sync"
	"time"

	"github.com/espresso-avs/espresso/core/types"
)

// These limit the shares that a node collects for others, in bytes per second.
const (
	groupRate          = 512 << 10
	groupRatePerCaller = groupRate / 4
	// blobGroupRate replaces groupRate for blobs, whose readers must keep up with all authors. One caller may use half.
	blobGroupRate = 2 << 20
	// groupBurst is how far ahead of a rate a request may start.
	groupBurst = 4 * time.Second
	// requestCost is what the request for a share counts in addition to the share.
	requestCost = 1 << 10
)

// groupQuota limits the requests for the shares of a group. One request can exceed any burst, so it records until when
// the earlier ones have used up each rate. It is safe for concurrent use.
type groupQuota struct {
	forBlobs bool

	mu      sync.Mutex // guards the fields below
	total   time.Time
	callers map[types.Address]time.Time
}

// allow reports whether a caller may cause the transfer of this many bytes. If so, it counts them. Callers that keep
// asking share half of the total rate, so that a few of them cannot keep out the others.
func (q *groupQuota) allow(caller types.Address, bytes int) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	now := time.Now()
	if q.total.Sub(now) > groupBurst || q.callers[caller].Sub(now) > groupBurst {
		return false
	}
	charge := func(until time.Time, rate time.Duration) time.Time {
		return now.Add(max(0, until.Sub(now)) + time.Duration(max(bytes, requestCost))*time.Second/rate)
	}
	if q.callers == nil {
		q.callers = map[types.Address]time.Time{}
	}
	maps.DeleteFunc(q.callers, func(_ types.Address, until time.Time) bool { return until.Before(now) })
	total, perCaller := time.Duration(groupRate), time.Duration(groupRatePerCaller)
	if q.forBlobs {
		total, perCaller = blobGroupRate, blobGroupRate/2
	}
	rate := min(perCaller, total/2/time.Duration(max(1, len(q.callers))))
	q.total, q.callers[caller] = charge(q.total, total), charge(q.callers[caller], rate)
	return true
}
