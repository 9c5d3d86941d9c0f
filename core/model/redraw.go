package model

import (
	"math/bits"
	"slices"
)

// This file is an independent model of how fallback eras replace the hubs (docs/internals/hubs.md#the-draw). Stakes are
// arbitrary, so a draw can select any candidates. A set of operators is a bit mask.

// The invariants.
const (
	lawReplaced = "one of any two draws excludes the hubs that have just failed"
	lawEligible = "one of any two draws has all dialable operators as candidates, or one of four if some are listed"
	lawAvoided  = "one of an epoch's first three draws has exactly the operators that are not listed as candidates"
	lawUnbiased = "the list does not affect an epoch's first draw"
)

// redrawMutant selects one rule about the candidates of a draw to break.
type redrawMutant uint8

const (
	rightRedraw    redrawMutant = iota
	excludesNone                // The largest operators can be drawn every time, although they are offline.
	excludesAll                 // An operator that has been a hub is never drawn again.
	excludesAlways              // Even draws also exclude the previous hubs.
	ignoresList                 // No draw avoids the listed operators.
	listsEarly                  // The first two draws of every four avoid them.
	listsAlways                 // Every draw avoids them.
)

// redrawing is an instance of the model. It has more dialable operators than seats.
type redrawing struct {
	dialable, seats int
	mutant          redrawMutant
	listed          uint // The operators that count as offline. At least one does not.
}

// drawState is the state before a draw. An epoch starts with the zero value.
type drawState struct {
	number     int  // The number of the next draw, modulo four.
	hubs, used uint // used holds the hubs of all draws so far.
}

// candidates returns the operators that the next draw selects from.
func (r redrawing) candidates(s drawState) uint {
	all, excluded := uint(1)<<r.dialable-1, s.hubs
	switch {
	case r.mutant == excludesAll:
		excluded = s.used
	case r.mutant == excludesNone, s.number%2 == 0 && r.mutant != excludesAlways:
		excluded = 0
	}
	if online := all &^ excluded &^ r.listed; online != 0 && r.usesList(s.number) {
		return online
	}
	return all &^ excluded
}

func (r redrawing) usesList(number int) bool {
	if r.mutant == listsEarly {
		number++
	}
	return r.mutant == listsAlways || r.mutant != ignoresList && (number == 1 || number == 2)
}

// next returns the states after every possible draw.
func (r redrawing) next(s drawState) (out []drawState) {
	from := r.candidates(s)
	for hubs := range uint(1) << r.dialable {
		if hubs&^from == 0 && bits.OnesCount(hubs) == min(r.seats, bits.OnesCount(from)) {
			out = append(out, drawState{(s.number + 1) % 4, hubs, s.used | hubs})
		}
	}
	return out
}

// within reports whether the condition holds before one of the next count draws, whatever their results are.
func (r redrawing) within(count int, s drawState, holds func(drawState) bool) bool {
	return holds(s) ||
		count > 1 && !slices.ContainsFunc(r.next(s), func(t drawState) bool { return !r.within(count-1, t, holds) })
}

// law returns the name of an invariant that the state violates, or "" if there is none. Together, the invariants mean
// that every set of working operators keeps getting a chance, and that offline hubs cannot keep their seats.
func (r redrawing) law(s drawState) string {
	all, period, isFirst := uint(1)<<r.dialable-1, 2, s == drawState{}
	if r.listed != 0 {
		period = 4
	}
	switch {
	case !r.within(period, s, func(t drawState) bool { return r.candidates(t) == all }):
		return lawEligible
	case !r.within(2, s, func(t drawState) bool { return r.candidates(t)&t.hubs == 0 }):
		return lawReplaced
	case isFirst && !r.within(3, s, func(t drawState) bool { return r.candidates(t) == all&^r.listed }):
		return lawAvoided
	case isFirst && r.candidates(s) != all:
		return lawUnbiased
	}
	return ""
}
