package enroll

import (
	"context"

	"github.com/espresso-avs/espresso/contracts/bindings"
)

// Update sets the operator's metadata URI and network address (socket) to the configured values, unless those are
// empty. It also sets the allocation delay if Config.ChangeDelay is true. If broadcast is false, it only simulates the
// steps.
func (o *Operator) Update(ctx context.Context, broadcast bool) ([]Step, error) {
	return o.run(ctx, broadcast, func(b *stepBuilder, v *chainState) { planUpdate(b, v, o.cfg) })
}

func planUpdate(b *stepBuilder, v *chainState, c Config) {
	if !v.IsOperator {
		b.err = refused("%s is not an EigenLayer operator yet: register it with `espresso operator register`",
			v.Operator)
		return
	}
	if c.Socket != "" && c.Socket != v.Socket && !v.Sets[0].Member {
		b.err = refused("%s has no socket because it is not a member of operator set 0: register it first", v.Operator)
		return
	}
	planMetadata(b, v, c)
	if c.ChangeDelay {
		planDelay(b, v, c)
	}
	if c.Socket != "" && c.Socket != v.Socket {
		planSocket(b, v, c)
	}
}

func planSocket(b *stepBuilder, v *chainState, c Config) {
	b.call(UpdateSocket, c.Deployment.EspressoAVS, bindings.EspressoAVSMetaData, "updateSocket",
		[]any{v.Operator, c.Socket}, "change the socket from %q to %q", v.Socket, c.Socket)
}
