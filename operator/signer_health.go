package operator

import (
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/progress"
)

// markSignerOffline reports in the signing service that a remote signer is unreachable.
func markSignerOffline(services []api.Service, signer Signer) {
	if remote, ok := signer.(interface{ Offline() bool }); !ok || !remote.Offline() {
		return
	}
	for i := range services {
		if services[i].ID == string(progress.Signing) {
			services[i].Status = api.Down
			services[i].Reason = "waiting for the remote signer, which is unreachable; the log has the error"
		}
	}
}
