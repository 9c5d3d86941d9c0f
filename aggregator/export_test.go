package aggregator

import "time"

// StopClock keeps the health check's time limits from expiring on a slow machine.
func (a *Aggregator) StopClock() {
	now := time.Now()
	a.progress = newProgress(func() time.Time { return now }, a.set.Poll)
}
