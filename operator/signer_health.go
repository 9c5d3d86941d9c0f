package operator

import (
	"fmt"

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

// markSigner reports in the signing service that a remote signer is unreachable or must allow a recovery, or that the
// key waits for the end of its recovery. observing is true if the safety record is lost or outdated.
func markSigner(services []api.Service, signer Signer, observing bool) {
	var reason string
	if lost, back := signer.Protection().Comeback(); back {
		reason = fmt.Sprintf("the safety record was lost or outdated, so this node does not vote yet; it resumes "+
			"automatically, at the latest in epoch %d", lost.Epoch+2)
	}
	switch s, isRemote := signer.(offlineReporter); {
	case isRemote && s.Offline():
		reason = "waiting for the remote signer, which is unreachable or does not respond; the log has the error. " +
			"If the signer is running, its /healthz shows whether its disk has stalled"
	case isRemote && observing:
		reason = "the safety record is lost or outdated; this node can only recover if the remote signer runs with " +
			"--comeback and a quorum of operators has responded (docs/operators/keys.md)"
	}
	for i := range services {
		if reason != "" && services[i].ID == string(progress.Signing) {
			services[i].Status, services[i].Reason = api.Down, reason
		}
	}
}
