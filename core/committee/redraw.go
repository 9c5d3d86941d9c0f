package committee

import (
	"slices"
	"sync"

	"github.com/espresso-avs/espresso/core/types"
)

// This file replaces the hubs in each fallback era (docs/internals/hubs.md#the-draw).

// cachedDraws is the number of an epoch's later draws that stay in memory.
const cachedDraws = 4

// epochHubs holds what all draws of one epoch share.
type epochHubs struct {
	table    *Committee
	dialable types.Bitmap
	first    *Hubs
	gateways func() [][]types.OperatorIndex

	mu    sync.Mutex // Guards later.
	later []*Hubs    // The most recently used draw comes last.
}

// firstHubs returns the hubs of era 0, or nil if no member is dialable.
func firstHubs(c *Committee) *Hubs {
	e := &epochHubs{table: c}
	for i := range c.terms.Dialable.Bitmap().All() {
		if c.Has(i) {
			e.dialable = e.dialable.With(i)
		}
	}
	if e.dialable == nil {
		return nil
	}
	e.first, e.gateways = newHubs(e, 0, e.dialable), sync.OnceValue(e.drawGateways)
	return e.first
}

// DrawOf returns the number of the draw of hubs that applies in an era. A fallback era uses no hubs. It has those of
// the next steady era, so that they can connect in advance.
func DrawOf(era types.Era) uint64 { return uint64(era/2 + era%2) }

// Draw returns the number of this draw within its epoch.
func (h *Hubs) Draw() uint64 { return h.draw }

// InEra returns the hubs of another era of the same epoch. It returns nil if h is nil. A new draw takes tens of
// milliseconds in a large committee, so the caller must not pass an unverified era.
func (h *Hubs) InEra(era types.Era) *Hubs {
	switch draw := DrawOf(era); {
	case h == nil || h.draw == draw:
		return h
	case draw == 0:
		return h.epoch.first
	default:
		h.epoch.mu.Lock()
		defer h.epoch.mu.Unlock()
		return h.epoch.hubsOf(draw)
	}
}

// hubsOf returns a draw. The caller must hold mu.
func (e *epochHubs) hubsOf(draw uint64) *Hubs {
	if draw == 0 {
		return e.first
	}
	var h *Hubs
	if at := slices.IndexFunc(e.later, func(o *Hubs) bool { return o.draw == draw }); at >= 0 {
		h = e.later[at]
		e.later = slices.Delete(e.later, at, at+1)
	} else {
		h = newHubs(e, draw, e.candidates(draw))
	}
	e.later = append(e.later[max(0, len(e.later)-cachedDraws+1):], h)
	return h
}

// candidates returns the operators that take part in a draw. An odd one excludes the hubs that have just failed. An
// even one does not, so that a series of failures cannot use up the honest operators.
func (e *epochHubs) candidates(draw uint64) types.Bitmap {
	rest := e.dialable
	if draw%2 == 1 {
		rest = avoiding(rest, e.hubsOf(draw-1).set)
	}
	return avoiding(rest, e.avoidedIn(draw))
}

// avoiding returns the operators that are not avoided, or all of them if that would leave none.
func avoiding(operators, avoided types.Bitmap) types.Bitmap {
	if operators.Within(avoided) {
		return operators
	}
	return operators.Without(avoided)
}

// WithEra returns the same table, except that its method Hubs returns the hubs of the given era. It returns c if those
// are the same.
func (c *Committee) WithEra(era types.Era) *Committee {
	h := c.Hubs().InEra(era)
	if h == c.Hubs() {
		return c
	}
	out := c.WithEpoch(c.epoch, c.seed)
	out.drawHubs.Do(func() { out.hubs = h })
	return out
}
