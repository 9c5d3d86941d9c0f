package consensus

import (
	"slices"
	"time"

	"github.com/espresso-avs/espresso/core/hotshot"
)

// timers holds at most one deadline of each kind. Only the loop's goroutine accesses it.
type timers map[hotshot.TimerKind]deadline

type deadline struct {
	timer hotshot.Timer
	at    time.Time
}

func (t timers) set(timer hotshot.Timer, at time.Time) { t[timer.Kind] = deadline{timer, at} }

// wait returns the time until the earliest deadline, or one hour if there is none.
func (t timers) wait(now time.Time) time.Duration {
	wait := time.Hour
	for _, d := range t {
		wait = min(wait, d.at.Sub(now))
	}
	return max(wait, 0)
}

// due removes and returns the expired timers, ordered by deadline.
func (t timers) due(now time.Time) []hotshot.Timer {
	var ready []deadline
	for kind, d := range t {
		if !d.at.After(now) {
			ready = append(ready, d)
			delete(t, kind)
		}
	}
	slices.SortFunc(ready, func(a, b deadline) int { return a.at.Compare(b.at) })
	out := make([]hotshot.Timer, len(ready))
	for i := range ready {
		out[i] = ready[i].timer
	}
	return out
}
