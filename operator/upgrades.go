package operator

import (
	"context"
	"time"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/build"
	"github.com/espresso-avs/espresso/operator/internal/l1reader"
	"github.com/espresso-avs/espresso/operator/p2p"
	"github.com/espresso-avs/espresso/operator/upgrade"
)

// protoUpgrade is the protocol for asking a peer about its version and its readiness for a protocol upgrade (see
// package upgrade). Version 0.1.0 does not serve it.
var protoUpgrade = p2p.Protocol{Name: "upgrade", MaxRequest: upgrade.RequestBytes, MaxResponse: upgrade.AnswerBytes,
	Timeout: 3 * time.Second, Concurrent: 32, PerPeer: 1, Rate: 5}

// joinUpgrades creates the components that take part in protocol upgrades.
func (n *Node) joinUpgrades() {
	n.electedGate = l1reader.NewElectedGate(n.deps.L1, n.signer, n.deps.Log)
	every := max(n.cfg.Consensus.ViewTimeout, time.Second)
	n.upgrade = upgrade.New(upgrade.Config{
		Self: n.self, Version: n.deps.Version, Latest: build.NewestProtocol(n.deps.Start.Domain), Signer: n.signer,
		CheckElected: n.electedGate.Check,
		Agenda:       func() (hotshot.Agenda, error) { return hotshot.DecodeAgenda(n.disk.Tip().Agenda) },
		Committees:   n.tables, Verifier: n.verifier, Peers: n.connectedPeers,
		Ask: func(ctx context.Context, to types.Address, request []byte) ([]byte, error) {
			return n.network.Request(ctx, to, protoUpgrade, request)
		},
		Gather: n.gatherReady(every / 2), Every: every, Now: n.deps.Now, Log: n.deps.Log,
	})
	n.releases = l1reader.NewReleases(n.deps.L1, n.disk, n.upgrade.NoteRelease, n.deps.Log)
	n.network.Handle(protoUpgrade, func(_ context.Context, _ p2p.Caller, b []byte) ([]byte, error) {
		return n.upgrade.Serve(b)
	})
}
