package viahubs

import "time"

// These durations are in view timeouts.
const (
	// outageTaus is the longest time between two blocks that is not an outage. Operators end an era after that time.
	outageTaus = 12
	// graceTaus is how long transactions do not age after an outage, because new hubs first fetch their window.
	graceTaus = 30
	// withholdTaus is the age at which a leaf stops sending a transaction to its hubs. A hub waits twice as long, so
	// that its leaves go first with the transactions that both hold.
	withholdTaus = 20
)

// ages measures how long the chain has ordered blocks while a transaction was pending.
type ages struct {
	tau        time.Duration
	clock      time.Duration // The time in which the chain has advanced, plus outages.
	outages    time.Duration // The part of clock that repeated outages have added.
	grace      time.Duration // The time that must pass before the clock runs again.
	advancedAt time.Time
	marks      []arrivalMark // Oldest first.
}

// arrivalMark records how many transactions the pool had accepted at a value of the clock.
type arrivalMark struct {
	arrived uint64
	clock   time.Duration
	outages time.Duration
}

// advance records that the node has new blocks, and reports whether they end an outage. A second outage during the
// grace period makes all transactions old, because the chain may only commit the blocks of lanes.
func (a *ages) advance(now time.Time, arrived uint64) (outage bool) {
	passed := max(0, now.Sub(a.advancedAt))
	a.advancedAt, outage = now, passed > outageTaus*a.tau
	switch {
	case outage && a.grace > 0:
		a.clock, a.outages = a.clock+withholdTaus*a.tau, a.outages+withholdTaus*a.tau
	case outage:
		a.grace = graceTaus * a.tau
	default:
		a.clock, a.grace = a.clock+max(0, passed-a.grace), max(0, a.grace-passed)
	}
	if n := len(a.marks); n > 0 && a.marks[n-1].clock == a.clock {
		a.marks[n-1].arrived = arrived
	} else if n == 0 || a.marks[n-1].arrived < arrived {
		a.marks = append(a.marks, arrivalMark{arrived, a.clock, a.outages})
	}
	for len(a.marks) > 1 && a.withoutOutages(a.marks[1]) >= 2*withholdTaus*a.tau {
		a.marks = a.marks[1:]
	}
	return outage
}

// olderThan returns the arrival number below which transactions have reached an age.
func (a *ages) olderThan(age time.Duration) (arrived uint64) {
	for _, m := range a.marks {
		if a.clock-m.clock >= age {
			arrived = m.arrived
		}
	}
	return arrived
}

// omittedFor is like olderThan, but does not count outages.
func (a *ages) omittedFor(age time.Duration) (arrived uint64) {
	for _, m := range a.marks {
		if a.withoutOutages(m) >= age {
			arrived = m.arrived
		}
	}
	return arrived
}

// forgiveOutages removes the past outages from all ages.
func (a *ages) forgiveOutages() {
	for i, m := range a.marks {
		a.marks[i] = arrivalMark{m.arrived, a.clock - a.withoutOutages(m), a.outages}
	}
}

// withoutOutages returns the part of a mark's age in which the chain has advanced.
func (a *ages) withoutOutages(m arrivalMark) time.Duration {
	return a.clock - m.clock - (a.outages - m.outages)
}
