package model

// This file is an independent model of one round of overdue batches (docs/internals/gossip.md#overdue-batches). It has
// one honest node that may complain, and one leader that represents all leaders. Their current rounds differ by at most
// one. An announcement that the node passes on reaches the leader before the next block, and within one round.
//
// Each priority has its own deadline here. Package hotshot only keeps the deadline of the highest one, which can delay
// a complaint, but never causes one.

// The invariants.
const (
	lawNoComplaint = "honest leaders cause no complaint"
	lawOmission    = "an omitted batch causes a complaint, unless another batch has at least its priority"
)

// overdueMutant selects one rule about overdue batches to break.
type overdueMutant uint8

const (
	rightOverdue     overdueMutant = iota
	oneWindowBehind                // A node complains about every old batch that it accepts.
	oneWindowAhead                 // A node complains about every early batch that it accepts.
	noFutureRounds                 // Announcements for later rounds are rejected.
	passesNothingOn                // A node does not pass announcements on.
	countsWithheld                 // An announcement counts as seen although its payload is withheld.
	needsSameBatch                 // A batch with a higher priority does not replace the awaited one.
	acceptsAnyBatch                // A batch with a lower priority replaces the awaited one.
	forgetsOrdered                 // A node waits for a batch although its round has been served.
	expiresWithRound               // A node stops waiting once it would reject the announcement.
)

// The model has fewer priorities and a shorter wait than the protocol. Its priorities start at 1, and 0 means none.
const (
	topPriority = 3
	waitBlocks  = 2
)

// overdueRules is an instance of the model.
type overdueRules struct {
	censors bool // The leader orders any batch, or none.
	mutant  overdueMutant
}

// overdueState is the state of one round. An age is the current round minus the modeled one.
type overdueState struct {
	nodeAge, leaderAge int8

	// These fields hold the highest priority of their kind.
	seen, leaderHas, ordered int8
	available                int8 // The node has been offered its payload.

	passedOn, passedAtAge int8                  // The announcement that is on its way to the leader.
	waits                 [topPriority + 1]int8 // The number of blocks until the node complains, for each priority.
	complained            bool

	owed, owedIn int8 // The priority of an honest author's batch, and the number of blocks until it is omitted.
}

func (o overdueRules) accepts(age int8) bool {
	return age >= -2 && age <= 3 && (age >= 0 || o.mutant != noFutureRounds)
}

func (o overdueRules) waitsFor(age int8) bool {
	return (age >= -1 || o.mutant == oneWindowAhead) && (age <= 1 || o.mutant == oneWindowBehind)
}

// next returns the states after one announcement, one block, or the start of a round at the node or the leader.
func (o overdueRules) next(s overdueState) []overdueState {
	out := o.nextRound(s)
	for p := int8(1); p <= topPriority; p++ {
		out = append(out, o.toNode(s, p), o.toLeader(s, p))
		if t := s; o.mutant == countsWithheld {
			t.seen = max(t.seen, p)
			out = append(out, t)
		}
		// An honest author announces in its own current round.
		if t := o.toNode(s, p); s.owed == 0 && p > s.available && s.nodeAge >= -1 && s.nodeAge <= 1 {
			t.owed, t.owedIn = p, waitBlocks
			out = append(out, t)
		}
	}
	switch t := o.toLeader(s, s.passedOn); {
	case s.passedOn != 0:
		t.passedOn, t.passedAtAge = 0, 0
		return append(out, t)
	case o.censors:
		for p := range int8(topPriority + 1) {
			out = append(out, o.commit(s, p))
		}
		return out
	case s.leaderHas > s.ordered:
		return append(out, o.commit(s, s.leaderHas))
	default:
		return append(out, o.commit(s, 0))
	}
}

func (o overdueRules) nextRound(s overdueState) (out []overdueState) {
	if t := s; s.nodeAge <= min(s.leaderAge, 4) {
		if t.nodeAge++; o.mutant == expiresWithRound && !o.accepts(t.nodeAge) {
			clear(t.waits[:])
		}
		out = append(out, t)
	}
	if t := s; s.leaderAge <= min(s.nodeAge, 4) && (s.passedOn == 0 || s.leaderAge < s.passedAtAge+2) {
		t.leaderAge++
		out = append(out, t)
	}
	return out
}

// toNode delivers an announcement to the node, which can fetch its payload.
func (o overdueRules) toNode(s overdueState, priority int8) overdueState {
	if !o.accepts(s.nodeAge) {
		return s
	}
	if s.available = max(s.available, priority); priority <= s.seen {
		return s
	}
	s.seen = priority
	if o.waitsFor(s.nodeAge) && (priority > s.ordered || o.mutant == forgetsOrdered) {
		s.waits[priority] = waitBlocks
	}
	if o.mutant != passesNothingOn {
		if s.passedOn == 0 {
			s.passedAtAge = s.nodeAge
		}
		s.passedOn = priority
	}
	return s
}

func (o overdueRules) toLeader(s overdueState, priority int8) overdueState {
	if o.accepts(s.leaderAge) {
		s.leaderHas = max(s.leaderHas, priority)
	}
	return s
}

// commit applies a block that orders a batch with the given priority, or none.
func (o overdueRules) commit(s overdueState, priority int8) overdueState {
	s.ordered, s.owedIn = max(s.ordered, priority), max(0, s.owedIn-1)
	for p := int8(1); p <= topPriority; p++ {
		switch {
		case p == priority, p < priority && o.mutant != needsSameBatch, priority > 0 && o.mutant == acceptsAnyBatch:
			s.waits[p] = 0
		case s.waits[p] > 0:
			s.waits[p]--
			s.complained = s.complained || s.waits[p] == 0
		}
	}
	return s
}

// law returns the name of an invariant that the state violates, or "" if there is none.
func (o overdueRules) law(s overdueState) string {
	switch {
	case s.complained && !o.censors:
		return lawNoComplaint
	case s.owed > s.ordered && s.owedIn == 0 && !s.complained:
		return lawOmission
	default:
		return ""
	}
}
