package model

import (
	"fmt"
	"hash/maphash"
)

// Result is the outcome of an exhaustive search of the model's states.
type Result struct {
	States  int         // Sum of the distinct states after each signing step (layer).
	Widest  int         // Number of states in the widest signing step (layer).
	Broken  map[Law]int // Number of states that violate each invariant.
	Example map[Law]string
}

func (res *Result) note(bits uint8, why string) {
	for l := range lawCount {
		if bits&(1<<l) != 0 {
			if res.Broken[l]++; res.Example[l] == "" {
				res.Example[l] = why
			}
		}
	}
}

// Explore visits every state of an instance, layer by layer. It stops after the first layer in which the invariant stop
// is violated, and returns an error if the instance is too large.
//
// A statement only depends on lower layers, and each replica signs in layer order, so this order reaches every set of
// statements that any order of events can reach. TestLayeredExplorationIsComplete checks this against an unordered
// search.
func Explore(in Instance, stop Law) (Result, error) {
	r := compile(in)
	if len(r.slots) > maxSlots || r.timeoutSets > maxTimeoutSets || in.Honest > maxHonest {
		return Result{}, fmt.Errorf("an instance of %d slots, %d timeout sets and %d replicas is too large",
			len(r.slots),
			r.timeoutSets, in.Honest)
	}
	res := Result{Broken: map[Law]int{}, Example: map[Law]string{}}
	x := explorer{rules: r, res: &res, seed: maphash.MakeSeed(), verdicts: map[certified]uint8{}}
	level := states{{start()}}
	for _, l := range r.layers {
		level = x.next(level, l)
		res.States += len(x.seen)
		res.Widest = max(res.Widest, len(x.seen))
		if res.Broken[stop] > 0 {
			break
		}
	}
	return res, nil
}

// states is a list in chunks. A single slice would spend a third of the search on copying itself as it grows.
type states [][]state

const chunkStates = 1024

func (l *states) add(s *state) {
	if len(*l) == 0 || len((*l)[len(*l)-1]) == chunkStates {
		*l = append(*l, make([]state, 0, chunkStates))
	}
	last := &(*l)[len(*l)-1]
	*last = append(*last, *s)
}

// explorer computes the states of each layer, a step in which every replica signs at most one statement, from those of
// the previous layer.
type explorer struct {
	*rules
	res       *Result
	seed      maphash.Seed
	seen      map[[2]uint64]struct{} // Canonical states in this layer, each keyed by two independent hashes.
	verdicts  map[certified]uint8
	out       states
	described uint8 // Bit mask of the invariants whose violation has an example.
}

// next returns the states after the signing step l. Each replica in turn either does nothing or makes one of its
// choices. Certificates then form, and obsolete statements are dropped.
func (e *explorer) next(level states, l layer) states {
	e.seen, e.out = make(map[[2]uint64]struct{}, 2*len(e.seen)), nil
	for _, chunk := range level {
		for i, s := range chunk {
			switch {
			case e.untilConvicted && e.convicts(&s, e.endorsedCerts(&s, nil)):
			case l.kind == handOver:
				e.handOvers(&s, l.slot)
				e.add(s, l)
			default:
				e.chooseInTurn(&chunk[i], s, 0, 0, l)
			}
		}
	}
	return e.out
}

// chooseInTurn enumerates the choices of replica i and all later replicas. If two replicas have the same state, the
// second one's choice must not be lower than the first one's, because the swapped case is symmetric.
func (e *explorer) chooseInTurn(before *state, s state, i int, last uint8, l layer) {
	if i == e.Honest {
		if l.kind == votes || l.kind == lateVotes {
			e.certify(&s, l.slot)
		}
		e.add(s, l)
		return
	}
	low := uint8(0)
	if i > 0 && before.replicas[i] == before.replicas[i-1] {
		low = last
	}
	if low == 0 {
		e.chooseInTurn(before, s, i+1, 0, l)
	}
	var room [32]uint8
	choices := e.options(&s, i, l, room[:0])
	for _, c := range choices {
		if c < low {
			continue
		}
		t := s
		if why := e.act(&t, i, l, c); why != "" {
			e.res.note(1<<Framing, why)
		}
		if l.kind == timeouts && e.epochs[l.timeoutSet] > 0 && e.isStuck(&t, c-1) {
			e.res.note(1<<Progress, "a timeout reports a rank that no leader can justify a block with")
		}
		e.chooseInTurn(before, t, i+1, c, l)
		if e.Mutant == LaneTwice && l.kind == votes && e.slots[l.slot].lane != steady {
			e.voteTwice(before, t, i, l, choices, c)
		}
	}
}

// voteTwice adds a second vote in the same slot of a fallback era, which is the slashable offense E1.
func (e *explorer) voteTwice(before *state, s state, i int, l layer, choices []uint8, first uint8) {
	for _, c := range choices {
		if c == first {
			continue
		}
		t := s
		t.replicas[i].secondVote = block(c)
		e.voteFor(&t.replicas[i], l.slot, block(c))
		e.res.note(1<<Framing, "E1: two votes for one slot")
		e.chooseInTurn(before, t, i+1, first, l)
	}
}

// add records a state if it is new in its signing step (layer), and checks the invariants.
func (e *explorer) add(s state, l layer) {
	e.forget(&s, l)
	e.canonical(&s)
	h := maphash.Comparable(e.seed, s)
	key := [2]uint64{h, s.mix()}
	if _, old := e.seen[key]; old {
		return
	}
	e.seen[key] = struct{}{}
	e.out.add(&s)
	bits, known := e.verdicts[s.certified]
	if !known {
		bits = e.violations(&s)
		e.verdicts[s.certified] = bits
	}
	why := ""
	if bits&^e.described != 0 {
		why = fmt.Sprintf("%s: %s", l.name(e.rules), e.describe(&s))
		e.described |= bits
	}
	e.res.note(bits, why)
}

func (l layer) name(r *rules) string {
	if l.kind == votes || l.kind == lateVotes || l.kind == handOver {
		s := r.slots[l.slot]
		return fmt.Sprintf("votes of (%d,%d,%d) lane %d", s.epoch, s.era, s.view, s.lane)
	}
	return fmt.Sprintf("timeouts %d", l.timeoutSet)
}

// describe lists the certified blocks of a state.
func (r *rules) describe(s *state) (out string) {
	for c := cert(1); int(c) < 2*len(r.slots); c++ {
		if s.has(c) {
			b, p := r.slots[c.slot()], r.slots[s.parent(c).slot()]
			out += fmt.Sprintf(" (%d,%d,%d)/%d on (%d,%d,%d)/%d;", b.epoch, b.era, b.view, b.lane, p.epoch, p.era,
				p.view, p.lane)
		}
	}
	return out
}
