package operator

import (
	"bytes"
	"context"
	"slices"
	"time"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/internal/l1reader"
	"github.com/espresso-avs/espresso/operator/p2p"
	"github.com/espresso-avs/espresso/operator/progress"
	"github.com/espresso-avs/espresso/operator/upgrade"
)

// protoUpgrade is the protocol for asking a peer about its version and its readiness for a protocol upgrade (see
// package upgrade). Version 0.1.0 does not serve it.
var protoUpgrade = p2p.Protocol{Name: "upgrade", MaxRequest: upgrade.RequestBytes, MaxResponse: upgrade.AnswerBytes,
	Timeout: 3 * time.Second, Concurrent: 32, PerPeer: 1, Rate: 5}

// joinUpgrades creates the components that take part in protocol upgrades.
func (n *Node) joinUpgrades() {
	n.electedGate = l1reader.NewElectedGate(n.deps.L1, n.signer, n.deps.Log)
	n.upgrade = upgrade.New(upgrade.Config{
		Self: n.self, Version: n.deps.Version, Latest: n.deps.Start.Domain.NewestProtocol(), Signer: n.signer,
		CheckElected: n.electedGate.Check,
		Agenda:       func() (hotshot.Agenda, error) { return hotshot.DecodeAgenda(n.disk.Tip().Agenda) },
		Committees:   n.tables, Verifier: n.verifier, Peers: n.connectedPeers,
		Ask: func(ctx context.Context, to types.Address, request []byte) ([]byte, error) {
			return n.network.Request(ctx, to, protoUpgrade, request)
		},
		Every: max(n.cfg.Consensus.ViewTimeout, time.Second), Now: n.deps.Now, Log: n.deps.Log,
	})
	n.releases = l1reader.NewReleases(n.deps.L1, n.disk, n.upgrade.NoteRelease, n.deps.Log)
	n.network.Handle(protoUpgrade, func(_ context.Context, _ p2p.Caller, b []byte) ([]byte, error) {
		return n.upgrade.Serve(b)
	})
}

// markProtocolAdvisory keeps an outdated node passing its readiness check until the chain runs a protocol that the node
// does not support. Otherwise one announcement would remove all nodes that are not yet upgraded from their load
// balancers.
func markProtocolAdvisory(services []api.Service, s upgrade.Status) {
	for i := range services {
		if services[i].ID == string(progress.Protocol) {
			services[i].Advisory = s.Outdated && !s.Unsupported
		}
	}
}

// upgradeStatus converts the upgrade status to its JSON form, with the operators sorted by address.
func upgradeStatus(s upgrade.Status) schema.Upgrade {
	out := schema.Upgrade{Protocol: s.Protocol, Speaks: s.Latest, Next: s.Next, From: s.From, Outdated: s.Outdated,
		Programs: []schema.Program{}}
	if r := s.Release; r != nil {
		out.Release = &schema.Release{Version: r.Version, Digest: r.Digest, Deadline: r.Time().Format(time.RFC3339),
			URI: r.URI, Protocol: r.Protocol}
	}
	for operator, p := range s.Operators {
		out.Programs = append(out.Programs, schema.Program{Operator: operator, Version: p.Version, Speaks: p.Latest})
	}
	slices.SortFunc(out.Programs, func(a, b schema.Program) int { return bytes.Compare(a.Operator[:], b.Operator[:]) })
	return out
}
