package operator

import (
	"context"

	"github.com/espresso-avs/espresso/internal/health/incident"
	"github.com/espresso-avs/espresso/operator/internal/keyguard"
)

// This file wires the components that watch over the node's own key.

// checkStop runs before anything can use the signer.
func (n *Node) checkStop() error {
	return keyguard.CheckStop(incident.Files(n.cfg.evidence()), n.signer.Public())
}

// openGuard creates the guard, and returns an error if the stored evidence has a new offense by this node's key.
func (n *Node) openGuard() error {
	start := &n.deps.Start
	n.guard = keyguard.New(keyguard.Config{
		Files: incident.Files(n.cfg.evidence()), Self: n.self, Key: n.signer.Public(), Domain: start.Domain,
		GenesisL1: start.Genesis.Header.L1.Number, Window: start.Window, Tables: n.tables, Disk: n.disk,
		Evidence: n.evidence, Log: n.deps.Log,
	})
	return n.deps.wrapKeyCheck(n.guard.CheckStored)()
}

func (n *Node) watchOwnSlashes(ctx context.Context) error {
	source, ok := n.deps.L1.(convictionSource)
	if !ok {
		return nil
	}
	return n.guard.WatchSlashes(ctx, source.convictionsOf(n.self), n.operatorMetrics.SlashedPart, n.cfg.P2P.Refresh)
}
