package daemon

import (
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/deploy"
)

// logPrivateCore makes it visible that a deployment is not backed by EigenLayer's real contracts.
func logPrivateCore(log zerolog.Logger, d *deploy.Deployment) {
	if d.PrivateCore() {
		log.Info().Stringer("allocation_manager", d.AllocationManager).Msg(deploy.PrivateCoreNotice)
	}
}
