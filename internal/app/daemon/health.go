package daemon

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"time"

	"github.com/espresso-avs/espresso/internal/health"
	"github.com/espresso-avs/espresso/operator/httplimit"
	"github.com/espresso-avs/espresso/operator/vault/remote"
)

// problems is the health check of a relay's or builder's stake tables. Without the table of an epoch, the program
// rejects that epoch's operators. The next epoch's table is not required, because operators only serve it once that
// epoch has started.
func (t *stakeTables) problems() []health.Problem {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.readAt.IsZero() || time.Since(t.readAt) >= health.L1Timeout {
		return []health.Problem{{Reason: "ethereum",
			Detail: "the light client contract cannot be read; check the endpoints in l1_rpc"}}
	}
	if t.known[t.epoch] == nil {
		return []health.Problem{{Reason: "stake-table",
			Detail: fmt.Sprintf("no operator has provided the stake table of epoch %d; check operators", t.epoch)}}
	}
	return nil
}

// builderCheck also reports a builder that no longer follows the chain. Such a builder offers transactions that were
// already decided, and leaders reject its payloads.
func builderCheck(tables *stakeTables, decided *health.Progress) health.Check {
	return func() []health.Problem {
		problems := tables.problems()
		if idle := decided.Idle(); idle >= health.ChainTimeout {
			problems = append(problems, health.Problem{Reason: "chain",
				Detail: fmt.Sprintf("no new block was received for %s; check operators", idle)})
		}
		return problems
	}
}

// signerProblems returns the reasons why a signer signs no votes.
func signerProblems(s remote.Status) (out []health.Problem) {
	switch {
	case s.State.Observing():
		out = append(out, health.Problem{Reason: "signing",
			Detail: "the safety record is lost, so no votes are signed; see docs/keys.md"})
	case s.State.Retired():
		out = append(out, health.Problem{Reason: "signing",
			Detail: "the key was exported to another machine, so no votes are signed"})
	}
	if !s.Connected {
		out = append(out, health.Problem{Reason: "network",
			Detail: "no node is connected; check that the node is running and can reach this signer"})
	}
	return out
}

// serveHealth serves /healthz and /metrics at an address until ctx ends.
func serveHealth(ctx context.Context, address string, check health.Check) error {
	listener, err := new(net.ListenConfig).Listen(ctx, "tcp", address)
	if err != nil {
		return fmt.Errorf("health_listen: %w", err)
	}
	server := &http.Server{Handler: check.Handler(), ReadTimeout: 10 * time.Second, WriteTimeout: 10 * time.Second}
	return httplimit.Serve(ctx, server, listener, time.Second)
}
