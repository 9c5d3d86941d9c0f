package model

import "slices"

// This file is an independent model of how complaints end an era with hubs (docs/internals/gossip.md#ending-an-era).
// Explore lets a replica time out an era at any time, so these rules only affect liveness.

// The invariants.
const (
	lawProvoked  = "an era only ends after honest complaints from more than a sixth of the stake"
	lawNotAlone  = "a replica that holds the aggregate does not time out alone"
	lawStallEnds = "a stalled era ends"
)

// complaintMutant selects one rule about complaints to break.
type complaintMutant uint8

const (
	rightComplaints  complaintMutant = iota
	thirdSuffices                    // The complaints of more than a third of the stake end an era.
	allMustComplain                  // Only the complaints of all operators end an era.
	aggregateKept                    // A replica that times out the era does not publish the aggregate.
	muteAfterTimeout                 // A replica that has timed out the era signs no complaint.
	complainsOnce                    // A replica does not sign its complaint again after a restart.
)

// The facts about one honest replica. A restart clears repeatsComplaint and holdsAggregate.
const (
	hasComplained    uint8 = 1 << iota // The Byzantine replicas keep the signature forever.
	repeatsComplaint                   // The replica publishes its complaint until the era ends.
	holdsAggregate
	hasTimedOut
)

// complaining is an instance of the model. Its operators have equal stake, and as many as possible are Byzantine.
type complaining struct {
	operators int // At most 10.
	mutant    complaintMutant
}

// complaintState holds the facts about each honest replica. They are sorted, because replicas are interchangeable.
type complaintState [7]uint8

func (c complaining) faulty() int { return (c.operators - 1) / 3 }
func (c complaining) honest() int { return c.operators - c.faulty() }

// count returns the number of replicas for which a fact holds.
func (s complaintState) count(fact uint8) (n int) {
	for _, facts := range s {
		if facts&fact != 0 {
			n++
		}
	}
	return n
}

// endsEra reports whether an aggregate of this many complaints makes a replica time out the era.
func (c complaining) endsEra(complaints int) bool {
	if c.mutant == thirdSuffices {
		return 3*complaints > c.operators
	}
	return 2*complaints > c.operators && (c.mutant != allMustComplain || complaints == c.operators)
}

// complain returns the facts about a replica after its timer has expired.
func (c complaining) complain(facts uint8) uint8 {
	if c.mutant == muteAfterTimeout && facts&hasTimedOut != 0 || c.mutant == complainsOnce && facts&hasComplained != 0 {
		return facts
	}
	return facts | hasComplained | repeatsComplaint
}

// next returns the states after one step of one replica. It may complain or restart at any time. It may also receive
// any aggregate that the Byzantine replicas can build, but need not, which covers all loss of messages.
func (c complaining) next(s complaintState) (out []complaintState) {
	for i, facts := range s[:c.honest()] {
		steps := []uint8{c.complain(facts), facts &^ (repeatsComplaint | holdsAggregate)}
		if c.endsEra(s.count(hasComplained) + c.faulty()) {
			steps = append(steps, facts|holdsAggregate|hasTimedOut)
		}
		for _, after := range steps {
			t := s
			t[i] = after
			slices.Sort(t[:c.honest()])
			out = append(out, t)
		}
	}
	return out
}

// allTimeOut reports whether all honest replicas time out the era once their messages arrive, while the Byzantine
// replicas are silent. They then form a quorum.
func (c complaining) allTimeOut(s complaintState) bool {
	return s.count(hasTimedOut) == c.honest() || c.endsEra(s.count(repeatsComplaint)) ||
		s.count(holdsAggregate) > 0 && c.mutant != aggregateKept
}

// law returns the name of an invariant that the state violates, or "" if there is none.
func (c complaining) law(s complaintState) string {
	if s.count(hasTimedOut) > 0 && 6*s.count(hasComplained) <= c.operators {
		return lawProvoked
	}
	if s.count(holdsAggregate) > 0 && !c.allTimeOut(s) {
		return lawNotAlone
	}
	for i := range c.honest() {
		s[i] = c.complain(s[i])
	}
	if !c.allTimeOut(s) {
		return lawStallEnds
	}
	return ""
}
