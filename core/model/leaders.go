package model

import "slices"

// This file is an independent model of leader suspension (see docs/internals/protocol.md). The safety rules do not
// depend on leaders, so Explore lets any replica propose any block. Leader election only affects liveness: all replicas
// must agree on the leader, and must not keep waiting for offline operators.

// Turn is one block of a modeled chain, with the data that leader suspension depends on.
type Turn struct {
	Lost int // Number of skipped views between the block and its parent.
	AtMs int // Milliseconds since the parent's timestamp.
	Back int // The operator whose suspension the header ends, or Nobody.
}

// Nobody is the value of Turn.Back if the block ends no leader suspension.
const Nobody = -1

// LeaderMutant selects one part of the suspension rule to break.
type LeaderMutant uint8

// The mutants.
const (
	RightLeaders  LeaderMutant = iota
	NoRoom                     // Suspensions can leave less than a quorum eligible.
	WordsAtOnce                // A header affects the next slot, whose leader is then not known in advance.
	LastLossOnly               // Only the last of several skipped views causes a suspension.
	BackAtOnce                 // A suspension has no minimum duration.
	LossesForgive              // Repeated suspensions do not get longer.
)

// Leading is an instance of the model: the number of operators with equal stake, the random leader candidates (draws)
// for each view, and a mutant.
type Leading struct {
	Operators int
	Draw      func(view, draw int) int
	Mutant    LeaderMutant
}

// failure is the suspension record of one operator.
type failure struct {
	who, since, term int
	out              bool
}

// leaderState is the state after a sequence of blocks: the last view, the chain time, and the suspensions, oldest
// first.
type leaderState struct {
	view, clock, head int // head is the time of the last block, and clock is that of its parent.
	back              int // The operator whose suspension the last header ends.
	failed            []failure
}

// After returns the leader suspension state after a sequence of blocks.
func (l Leading) After(history []Turn) leaderState {
	s := leaderState{back: Nobody}
	for _, t := range history {
		s = l.skipViews(s, t.Lost)
		s.clock = s.head
		if l.Mutant == WordsAtOnce {
			s.clock, s.back = s.head+t.AtMs, t.Back
		}
		s.failed = l.settle(s)
		s.view, s.head, s.back = s.view+t.Lost+1, s.head+t.AtMs, t.Back
	}
	return s
}

// Leader returns the leader of the next view after state s, if lost views are skipped first.
func (l Leading) Leader(s leaderState, lost int) int {
	s = l.skipViews(s, lost)
	return l.of(s, s.view+lost+1)
}

// Out returns the operators that are currently suspended.
func (s leaderState) Out() (out []int) {
	for _, f := range s.failed {
		if f.out {
			out = append(out, f.who)
		}
	}
	return out
}

// MayReturn reports whether the next header may reinstate an operator that has voted since it was suspended.
func (l Leading) MayReturn(s leaderState, who int) bool {
	return slices.ContainsFunc(s.failed, func(f failure) bool {
		return f.who == who && f.out && (s.clock >= f.since+f.term || l.Mutant == BackAtOnce)
	})
}

func (l Leading) of(s leaderState, view int) int {
	for draw := range 64 {
		if who := l.Draw(view, draw); !slices.Contains(s.Out(), who) {
			return who
		}
	}
	return l.Draw(view, 0)
}

// skipViews suspends the leaders of the next views, one after another.
func (l Leading) skipViews(s leaderState, views int) leaderState {
	s.failed = slices.Clone(s.failed)
	from := 1
	if l.Mutant == LastLossOnly {
		from = max(1, views)
	}
	for v := from; v <= views; v++ {
		who := l.of(s, s.view+v)
		f := failure{who, s.clock, 1000 * l.Operators, true}
		if i := slices.IndexFunc(s.failed, func(old failure) bool { return old.who == who }); i >= 0 {
			if l.Mutant != LossesForgive {
				f.term = min(4*s.failed[i].term, 64*f.term)
			}
			s.failed = slices.Delete(s.failed, i, i+1)
		}
		s.failed = append(s.failed, f)
		for 3*len(s.Out()) >= l.Operators && l.Mutant != NoRoom { // More than two thirds must stay eligible.
			first := -1
			for i, f := range s.failed {
				if f.out && (first < 0 || s.before(f, s.failed[first])) {
					first = i
				}
			}
			s.failed[first].out = false
		}
	}
	return s
}

// before reports whether suspension a is ended before b when too few operators may lead. The term that ends soonest
// comes first, and terms that have already ended come last.
func (s leaderState) before(a, b failure) bool {
	endA, endB := a.since+a.term, b.since+b.term
	if over := s.clock >= endA; over != (s.clock >= endB) {
		return !over
	}
	return endA < endB
}

// settle reinstates the operator named in the last header, and drops expired suspension records.
func (l Leading) settle(s leaderState) (left []failure) {
	for _, f := range s.failed {
		f.out = f.out && f.who != s.back
		if f.out || s.clock < f.since+64*f.term {
			left = append(left, f)
		}
	}
	return left
}
