package model

import "math/bits"

// This file is an independent model of how fallback eras replace the hubs (docs/internals/hubs.md#the-draw). Stakes are
// arbitrary, so a draw can select any candidates. A set of operators is a bit mask.

// The invariants.
const (
	lawReplaced = "one of any two draws excludes the hubs that have just failed"
	lawEligible = "one of any two draws has all dialable operators as candidates"
)

// redrawMutant selects one rule about the candidates of a draw to break.
type redrawMutant uint8

const (
	rightRedraw    redrawMutant = iota
	excludesNone                // The largest operators can be drawn every time, although they are offline.
	excludesAll                 // An operator that has been a hub is never drawn again.
	excludesAlways              // Even draws also exclude the previous hubs.
)

// redrawing is an instance of the model. It has more dialable operators than seats.
type redrawing struct {
	dialable, seats int
	mutant          redrawMutant
}

// drawState is the state after a draw.
type drawState struct {
	isOdd      bool
	hubs, used uint // used holds the hubs of all draws so far.
}

// candidates returns the operators that the next draw selects from.
func (r redrawing) candidates(s drawState) uint {
	all, excluded := uint(1)<<r.dialable-1, s.hubs
	switch {
	case r.mutant == excludesAll:
		excluded = s.used
	case r.mutant == excludesNone, s.isOdd && r.mutant != excludesAlways:
		excluded = 0
	}
	return all &^ excluded
}

// next returns the states after every possible draw.
func (r redrawing) next(s drawState) (out []drawState) {
	from := r.candidates(s)
	for hubs := range uint(1) << r.dialable {
		if hubs&^from == 0 && bits.OnesCount(hubs) == min(r.seats, bits.OnesCount(from)) {
			out = append(out, drawState{!s.isOdd, hubs, s.used | hubs})
		}
	}
	return out
}

// law returns the name of an invariant that the state violates, or "" if there is none. Together, the invariants mean
// that every set of working operators has a chance in any two draws, and that offline hubs cannot keep their seats.
func (r redrawing) law(s drawState) string {
	all := uint(1)<<r.dialable - 1
	for _, t := range r.next(s) {
		if r.candidates(s) != all && r.candidates(t) != all {
			return lawEligible
		}
		if r.candidates(s)&s.hubs != 0 && r.candidates(t)&t.hubs != 0 {
			return lawReplaced
		}
	}
	return ""
}
