package operator

import "github.com/espresso-avs/espresso/core/types"

// injectFaults makes node i misbehave during the phases whose settings select it.
func (w *wan) injectFaults(i int, deps *Dependencies) {
	deps.Empty = func(slot types.Slot) bool {
		s := w.current.Load()
		return s.amongLast(i, s.bribed) && slot.Era == 0
	}
}
