package enroll

import (
	"context"

	"github.com/espresso-avs/espresso/contracts/bindings"
)

// Update sets the operator's metadata URI and network address (socket) to the configured values, unless those are
// empty. It also sets the allocation delay if Config.ChangeDelay is true. If broadcast is false, it only simulates the
// steps.
func (o *Operator) Update(ctx context.Context, broadcast bool) ([]Step, error) {
	missing := func(ctx context.Context) ([]Step, error) {
		v, err := o.readState(ctx)
		if err != nil {
			return nil, err
		}
		return planUpdate(v, o.cfg)
	}
	return o.executeOrSimulate(ctx, broadcast, missing)
}

// executeOrSimulate executes a plan until no step remains, or only simulates it if broadcast is false.
func (o *Operator) executeOrSimulate(ctx context.Context, broadcast bool, missing func(context.Context) ([]Step,
	error)) ([]Step,
	error) {
	if broadcast {
		return o.execute(ctx, missing)
	}
	steps, err := missing(ctx)
	if err != nil {
		return nil, err
	}
	return steps, o.simulate(ctx, steps)
}

func planUpdate(v *chainState, c Config) ([]Step, error) {
	if !v.isOperator {
		return nil, refused("%s is not an EigenLayer operator yet: register it with `espresso operator register`",
			v.operator)
	}
	b := new(stepBuilder)
	planMetadata(b, v, c)
	if c.ChangeDelay {
		planDelay(b, v, c)
	}
	if c.Socket != "" && c.Socket != v.socket {
		if !v.member {
			return nil, refused("%s has no socket because it is not a member of operator set 0: register it first",
				v.operator)
		}
		planSocket(b, v, c)
	}
	return b.steps, b.err
}

func planSocket(b *stepBuilder, v *chainState, c Config) {
	b.call(UpdateSocket, c.Deployment.EspressoAVS, bindings.EspressoAVSMetaData, "updateSocket",
		[]any{v.operator, c.Socket}, "change the socket from %q to %q", v.socket, c.Socket)
}
