package hotshot

import (
	"slices"

	"github.com/espresso-avs/espresso/core/types"
)

// outbox orders the effects of one step: first the blocks to store, then one Persist, then the signatures that it
// protects, and then everything else. Only ServeLeaves goes ahead of the Persist.
type outbox struct {
	stores, signs, rest []Effect
	persist             bool // the record must be written even if nothing is signed
}

func (o *outbox) add(e Effect) { o.rest = append(o.rest, e) }

// dropSigns cancels signature requests of this step that the safety record no longer covers. The record holds only one
// timeout and one vote outside fallback eras, so a newer one replaces the older.
func (o *outbox) dropSigns(old func(types.Statement) bool) {
	o.signs = slices.DeleteFunc(o.signs, func(e Effect) bool {
		s, ok := e.(Sign)
		return ok && old(s.Statement)
	})
}

func isTimeout(s types.Statement) bool {
	_, ok := s.(types.Timeout)
	return ok
}

func isSteadyVote(s types.Statement) bool {
	v, ok := s.(types.Vote)
	return ok && v.Slot.Lane == 0
}

func (o *outbox) flush(r *Record, rules *ruleset, lost bool) []Effect {
	if len(o.stores)+len(o.signs)+len(o.rest) == 0 && !o.persist {
		return nil
	}
	all := make([]Effect, 0, len(o.stores)+1+len(o.signs)+len(o.rest))
	all = append(all, o.stores...)
	if (len(o.signs) > 0 || o.persist) && !lost {
		all = append(all, o.takeServeLeaves()...)
		snapshot := rules.persisted(*r)
		all = append(append(all, Persist{&snapshot}), o.signs...)
	}
	all = append(all, o.rest...)
	*o = outbox{stores: o.stores[:0], signs: o.signs[:0], rest: o.rest[:0]}
	return all
}

// takeServeLeaves removes and returns the ServeLeaves effects. They need not wait for the step's Persist, because they
// only forward a proposal that was signed before this step.
func (o *outbox) takeServeLeaves() (taken []Effect) {
	o.rest = slices.DeleteFunc(o.rest, func(e Effect) bool {
		_, ok := e.(ServeLeaves)
		if ok {
			taken = append(taken, e)
		}
		return ok
	})
	return taken
}

// accusations returns the Accuse effects of the current step.
func (o *outbox) accusations() (found []Effect) {
	for _, e := range o.rest {
		if _, ok := e.(Accuse); ok {
			found = append(found, e)
		}
	}
	return found
}
