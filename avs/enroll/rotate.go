package enroll

import (
	"context"
	"errors"
)

// Rotate replaces the operator's BLS key with the configured one. EigenLayer only deregisters a key once it is no
// longer slashable. The operator therefore leaves, waits for the deallocation delay, deregisters the old key, and joins
// with the new one. Rotate can be interrupted and restarted at any point.
func (o *Operator) Rotate(ctx context.Context, broadcast bool) ([]Step, error) {
	if o.cfg.BLS == nil || o.cfg.Socket == "" || o.cfg.Set != 0 {
		return nil, errors.New("rotating a key requires the new keystore and a socket, and only applies to operator " +
			"set 0")
	}
	missing := func(ctx context.Context) ([]Step, error) {
		v, err := o.readState(ctx)
		if err != nil {
			return nil, err
		}
		return planRotation(v, o.cfg)
	}
	if broadcast {
		return o.execute(ctx, missing)
	}
	steps, err := missing(ctx)
	if err != nil {
		return nil, err
	}
	return steps, o.finishPlan(ctx, steps)
}

func planRotation(v *chainState, c Config) ([]Step, error) {
	c.ReplaceKey = true
	if !v.member || v.currentKey == c.BLS.Public().Hash() {
		return plan(v, c)
	}
	leave, err := leaveStep(v, c)
	if err != nil {
		return nil, err
	}
	// Plan the steps to rejoin before leaving, so that the operator does not leave if it could not join again.
	gone := *v
	gone.member, gone.inOtherSet, gone.slashable = false, false, true
	gone.members--
	gone.rejoinBlock = v.head + uint64(v.deallocationDelay) + 2
	back, err := plan(&gone, c)
	return append([]Step{leave}, back...), err
}
