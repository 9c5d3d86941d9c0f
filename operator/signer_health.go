package operator

import (
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/progress"
	"github.com/espresso-avs/espresso/operator/vault/remote"
)

// offlineReporter is a Signer that can be unreachable.
type offlineReporter interface{ Offline() bool }

// waitingSigner is a Signer whose calls wait while it is unreachable, until StopWaiting is called.
type waitingSigner interface{ StopWaiting() }

var (
	_ offlineReporter = (*remote.Client)(nil)
	_ waitingSigner   = (*remote.Client)(nil)
)

// markSignerOffline reports in the signing service that a remote signer is unreachable.
func markSignerOffline(services []api.Service, signer Signer) {
	if s, ok := signer.(offlineReporter); !ok || !s.Offline() {
		return
	}
	for i := range services {
		if services[i].ID == string(progress.Signing) {
			services[i].Status = api.Down
			services[i].Reason = "waiting for the remote signer, which is unreachable; the log has the error"
		}
	}
}
