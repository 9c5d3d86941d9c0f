package cocoa

import (
	"errors"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/espresso-avs/espresso/core/types"
)

// There are few upload slots, because each upload holds its payload in memory. To keep slow uploaders from occupying
// all of them, an operator can displace the oldest upload of an operator that has more uploads in progress. The
// displaced operator is then banned for uploadBan.
const (
	uploadGrace = time.Second // a younger upload cannot be displaced
	uploadBan   = time.Minute
	uploadPart  = 256 << 10 // the speed is checked after each part of this size
)

var errDisplaced = errors.New("the upload was displaced because it was slow and other operators were waiting")

// uploadSlots limits the concurrent uploads. Its mutex guards the fields below it and all activeUpload values.
type uploadSlots struct {
	limit int

	mu     sync.Mutex
	active []*activeUpload // oldest first
	banned map[types.Address]time.Time
}

// activeUpload is an upload in progress.
type activeUpload struct {
	acct      *account
	since     time.Time
	control   *http.ResponseController
	received  bool // the body is complete, so it cannot be displaced
	displaced bool
}

func newUploadSlots(limit int) *uploadSlots {
	return &uploadSlots{limit: limit, banned: map[types.Address]time.Time{}}
}

// start reserves a slot for an upload, displacing another upload if necessary.
func (u *uploadSlots) start(acct *account, now time.Time, control *http.ResponseController) (*activeUpload,
	*httpError) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if wait := u.banned[acct.operator].Sub(now); wait > 0 {
		return nil, retryAfter(http.StatusTooManyRequests, TooMany, wait,
			"this operator is temporarily banned because a slow upload blocked other operators")
	}
	delete(u.banned, acct.operator)
	if len(u.active) >= u.limit && !u.displace(acct, now) {
		return nil, retryAfter(http.StatusServiceUnavailable, Busy, time.Second,
			"limit exceeded: %d concurrent uploads",
			u.limit)
	}
	one := &activeUpload{acct: acct, since: now, control: control}
	u.active = append(u.active, one)
	return one, nil
}

// displace aborts the oldest upload of the operator that has the most, if that is more than the requester has. The
// caller must hold mu.
func (u *uploadSlots) displace(acct *account, now time.Time) bool {
	var victim *activeUpload
	most := u.countOf(acct)
	for _, one := range u.active {
		if n := u.countOf(one.acct); n > most && !one.received && now.Sub(one.since) >= uploadGrace {
			victim, most = one, n
		}
	}
	if victim == nil {
		return false
	}
	u.banned[victim.acct.operator] = now.Add(uploadBan)
	u.drop(victim)
	// This interrupts the victim's read. If deadlines are unsupported, it notices before the next part.
	_ = victim.control.SetReadDeadline(time.Unix(1, 0))
	return true
}

// countOf returns the number of an operator's uploads in progress. The caller must hold mu.
func (u *uploadSlots) countOf(acct *account) (n int) {
	for _, one := range u.active {
		if one.acct == acct {
			n++
		}
	}
	return n
}

func (u *uploadSlots) drop(one *activeUpload) {
	one.displaced = true
	u.active = slices.DeleteFunc(u.active, func(o *activeUpload) bool { return o == one })
}

// end releases an upload's slot.
func (u *uploadSlots) end(one *activeUpload) {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.drop(one)
}

// await sets the deadline for an upload's next part. It returns errDisplaced if the upload has lost its slot.
func (u *uploadSlots) await(one *activeUpload, until time.Time) error {
	u.mu.Lock()
	defer u.mu.Unlock()
	if one.displaced {
		return errDisplaced
	}
	if err := one.control.SetReadDeadline(until); err != nil && !errors.Is(err, http.ErrNotSupported) {
		return err
	}
	return nil
}

// markReceived protects a complete upload from being displaced. It returns errDisplaced if that has already happened.
func (u *uploadSlots) markReceived(one *activeUpload) error {
	u.mu.Lock()
	defer u.mu.Unlock()
	if one.displaced {
		return errDisplaced
	}
	one.received = true
	return nil
}

// size returns the number of uploads in progress.
func (u *uploadSlots) size() int {
	u.mu.Lock()
	defer u.mu.Unlock()
	return len(u.active)
}
