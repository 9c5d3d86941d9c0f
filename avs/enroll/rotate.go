package enroll

import (
	"context"
	"errors"
	"slices"

	"github.com/espresso-avs/espresso/internal/eth/position"
)

// Rotate replaces the operator's BLS key with the configured one. EigenLayer only deregisters a key once it is no
// longer slashable. The operator therefore leaves, waits for the deallocation delay, deregisters the old key, and joins
// with the new one and its existing allocations. Rotate can be interrupted and restarted at any point.
func (o *Operator) Rotate(ctx context.Context, broadcast bool) ([]Step, error) {
	if o.cfg.BLS == nil || o.cfg.Socket == "" || o.cfg.Set != 0 {
		return nil, errors.New("rotating a key requires the new keystore and a socket, and only applies to operator " +
			"set 0")
	}
	c := o.cfg
	c.ReplaceKey = true
	var kept []position.Change
	return o.run(ctx, broadcast, func(b *stepBuilder, v *chainState) {
		if kept == nil {
			kept = allocationsToKeep(v)
		}
		planRotation(b, v, c, kept)
	})
}

// allocationsToKeep returns the allocations with which the operator rejoins. If it has already left and is deallocating
// everything, they are those that it had before.
func allocationsToKeep(v *chainState) []position.Change {
	planned, previous := []position.Change{}, []position.Change{}
	for _, slot := range v.Slots(0, 1) {
		switch {
		case !slot.Weighs() || slot.Set == 1 && !rejoinsSetOne(v):
		case slot.Planned() > 0:
			planned = append(planned, slot.Keep())
		case slot.Magnitude > 0 && !v.Sets[0].Member:
			previous = append(previous, position.Change{Slot: slot, Target: slot.Magnitude})
		}
	}
	if len(planned) == 0 {
		return previous
	}
	return planned
}

// rejoinsSetOne reports whether the operator is in set 1, or has left it together with set 0. Once the slashable window
// has ended, that is unknown, and the operator only rejoins set 1 if it needs that weight.
func rejoinsSetOne(v *chainState) bool {
	zero, one := v.Sets[0], v.Sets[1]
	if zero.Slashable {
		return one.Member || !zero.Member && one.Slashable && one.SlashableUntil == zero.SlashableUntil
	}
	return v.WeightAfter(false) < v.Required()
}

// planRotation adds the steps that replace the key.
func planRotation(b *stepBuilder, v *chainState, c Config, kept []position.Change) {
	j := position.Joining{After: v.Position}
	for _, slot := range v.Slots(0, 1) {
		i := slices.IndexFunc(kept, func(k position.Change) bool { return k.Same(slot) })
		if i < 0 {
			continue
		}
		change := slot.Keep()
		if change.Target == 0 {
			change.Target = min(kept[i].Target, slot.Reachable())
		}
		j.Changes, j.InSetOne = append(j.Changes, change), j.InSetOne || slot.Set == 1
	}
	if len(j.Changes) == 0 || c.Deposit.Sign() > 0 || c.Magnitude > 0 {
		inSetOne := j.InSetOne
		j = v.Join(position.Request{Scope: c.scope(), Deposit: c.Deposit, Fraction: c.Magnitude})
		j.InSetOne = j.InSetOne || inSetOne
		warnOfDefault(b, c, j)
	}
	if !v.Sets[0].Member || v.CurrentKey == c.BLS.Public().Hash() {
		planJoining(b, v, c, j)
		return
	}
	// The plan includes the steps to rejoin, so that the operator does not leave if it could not join again.
	planLeaving(b, v, c, []uint32{0, 1})
	gone := *v.Position
	for id, set := range v.Sets {
		if set.Member {
			gone.Sets[id].Member, gone.Sets[id].Members = false, set.Members-1
			gone.Sets[id].SlashableUntil = v.Block + uint64(v.DeallocationDelay) + 1
		}
	}
	planJoining(b, &chainState{Position: &gone, keyUsed: v.keyUsed, metadataURI: v.metadataURI}, c, j)
}
