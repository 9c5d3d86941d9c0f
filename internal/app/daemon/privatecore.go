package daemon

import (
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/deploy"
)

// logPrivateCore logs a message if the deployment uses its own copy of EigenLayer's core contracts instead of the
// official ones.
func logPrivateCore(log zerolog.Logger, d *deploy.Deployment) {
	if d.PrivateCore() {
		log.Info().Stringer("allocation_manager", d.AllocationManager).Msg(deploy.PrivateCoreNotice)
	}
}
