package operator

import (
	"context"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/health/incident"
	"github.com/espresso-avs/espresso/operator/internal/keyguard"
	"github.com/espresso-avs/espresso/operator/internal/membership"
	"github.com/espresso-avs/espresso/operator/internal/recovery"
)

// This file wires the components that watch over the node's own key.

// ErrKeyReplaced means that both the stake table and the registration on L1 have a different key for this operator.
var ErrKeyReplaced = membership.ErrKeyReplaced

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

func (n *Node) openMembership() error {
	n.membership = &membership.Tracker{
		Self: n.self, Key: n.signer.Public(), Params: n.deps.Start.Params, Window: n.deps.Start.Window,
		Members: n.deps.Members, FirstEpoch: n.tip.Slot.Epoch, Tables: n.tables, Epochs: n.epochs, Disk: n.disk,
		Progress: n.progress, Peers: n.connectedPeers, Finalized: n.l1Events.Finalized, Log: n.deps.Log,
	}
	return nil
}

func (n *Node) openRecovery() error {
	n.recovery = recovery.New(recovery.Config{
		Self: n.self, Domain: n.deps.Start.Domain, Signer: n.signer, Listen: n.cfg.Key.Doppelganger,
		ViewTimeout: n.cfg.Consensus.ViewTimeout, Tables: n.tables, Epochs: n.epochs, Epoch: n.progress.Epoch,
		Membership: n.membership, Verifier: n.verifier, Network: n.network, Peers: n.connectedPeers, Now: n.deps.Now,
		Log: n.deps.Log, Tip: n.newestBlock, Finalized: n.l1Events.Finalized, CheckpointHasHubs: n.checkpointHasHubs,
		SigningEpoch: func() types.Epoch { return n.consensus.Epoch() },
		Deliver:      func(ctx context.Context, e hotshot.Event) error { return n.consensus.Deliver(ctx, e) },
	})
	n.doppelganger = n.recovery.Detector()
	return nil
}

// mustObserve lets the proposer, which is created earlier, find out whether the safety record is lost or outdated.
func (n *Node) mustObserve() bool { return n.recovery.MustObserve() }
