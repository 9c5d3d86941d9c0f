package simulation

import (
	"slices"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator"
	"github.com/espresso-avs/espresso/operator/batches"
	"github.com/espresso-avs/espresso/operator/internal/inspect"
	"github.com/espresso-avs/espresso/operator/internal/twohop"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// injectFaults makes node i misbehave during the phases whose settings select it.
func (w *wan) injectFaults(i int, deps *operator.Dependencies) {
	deps.Empty = func(slot types.Slot) bool {
		s := w.current.Load()
		return s.amongLast(i, s.bribed) && slot.Era == 0
	}
	inspect.HooksOf(deps).Peers = func(honest batches.Peers) batches.Peers {
		return faultyAuthor{faultyForwarder{honest, w, i}, func() authorFault { return w.authorFault(i) }}
	}
}

// faultyForwarder corrupts the pieces that a node forwards if it is one of the last operators, and withholds them if it
// is one of the operators before those.
type faultyForwarder struct {
	batches.Peers
	w *wan
	i int
}

func (f faultyForwarder) Send(to types.Address, class p2p.Class, body []byte) bool {
	s := f.w.current.Load()
	if s.honest(f.i) {
		return f.Peers.Send(to, class, body)
	}
	if m, err := twohop.Decode(body); err == nil && m.Kind == twohop.KindPiece {
		if !s.amongLast(f.i, s.corrupting) {
			return true
		}
		body = slices.Clone(body)
		body[len(body)-1] ^= 1
	}
	return f.Peers.Send(to, class, body)
}
