package daemon

import (
	"fmt"
	"time"

	"github.com/espresso-avs/espresso/internal/health"
	"github.com/espresso-avs/espresso/operator/vault/remote"
)

// l1Grace is how long reads of L1 may fail before a relay or builder is unhealthy.
const l1Grace = 30 * time.Second

// problems is the health check of a relay's or builder's stake tables. Without the table of an epoch, the program
// rejects that epoch's operators. The next epoch's table is not required, because operators only serve it once that
// epoch has started.
func (t *stakeTables) problems() []health.Problem {
	t.mu.Lock()
	defer t.mu.Unlock()
	if !t.read || !t.failedAt.IsZero() && time.Since(t.failedAt) >= l1Grace {
		return []health.Problem{{Reason: "ethereum",
			Detail: "the light client contract cannot be read at a recent block; check the endpoints in l1_rpc"}}
	}
	if t.known[t.epoch] == nil {
		return []health.Problem{{Reason: "stake-table",
			Detail: fmt.Sprintf("no operator has provided the stake table of epoch %d; check operators", t.epoch)}}
	}
	return nil
}

// signerProblems returns the reasons why a signer signs no votes. idle is the time since its last signature.
func signerProblems(s remote.Status, idle time.Duration) (out []health.Problem) {
	switch {
	case s.State.Observing():
		out = append(out, health.Problem{Reason: "signing",
			Detail: "the safety record is lost, so no votes are signed; see docs/operators/keys.md"})
	case s.State.Retired():
		out = append(out, health.Problem{Reason: "signing",
			Detail: "the key was exported to another machine, so no votes are signed"})
	case s.Connected && (s.Signed == 0 || idle >= health.ChainTimeout):
		out = append(out, health.Problem{Reason: "signing",
			Detail: fmt.Sprintf("a node is connected, but nothing was signed for %s; check its /healthz", idle)})
	}
	if !s.Connected {
		out = append(out, health.Problem{Reason: "network",
			Detail: "no node is connected; check that the node is running and can reach this signer"})
	}
	return out
}
