package simulation

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/operator/epochs"
)

// This file has the scenarios, the events and the checks for hubs.

// simFirstHubSeed is the first seed whose scenario has hubs. All later seeds have them too.
const simFirstHubSeed = 1_000_000_000_000_000

// A running network selects hubs. Its last two operators have no socket, so they become leaves.
func TestWholeNodeSimulationPassesCrashesOfAHubAndALeaf(t *testing.T) {
	runSimIfRequested(t)
	testsize.Slow(t)
	t.Parallel()
	scenario := &simScenario{Seed: 1, Network: fmt.Sprintf("n=5,closed=2,epoch=24,protocol=%d", types.ProtocolHubs),
		Checkpoint: 20, Traffic: []string{simOrdinary}, Operators: slices.Repeat([]simSettings{{Config: "{}"}}, 5),
		Events: []simEvent{
			{Do: "hubs-on"},
			{At: 5, Do: "client"},
			{At: 10, Do: "crash", For: 5, Nodes: []int{4}},
			{At: 10, Do: "crash", For: 5, Nodes: []int{0}, Alone: true},
		}}
	if f := runSim(t, scenario).Failure; f != nil {
		t.Errorf("FAULT %s", f.Text)
	}
}

func (g *simGenerator) hasHubs() bool { return g.Seed >= simFirstHubSeed }

// chooseHubs chooses a network that selects hubs, and its traffic. With an odd seed, it turns them off again.
func (g *simGenerator) chooseHubs() {
	r := g.Rand
	g.wanSettings = wanSettings{operators: pickOne(r, 5, 6, 6, 7), epochBlocks: pickOne(r, 24, 32),
		mbit: pickOne(r, 10.0, 50), stakeSkew: pickOne(r, 0, 0, 0.3, -0.3)}
	g.final, g.faultsAt = types.ProtocolHubs, 20+r.IntN(60)
	g.Checkpoint, g.PrunedL1 = pickOne(r, 5, 20, 60), g.chance(70)
	g.Network = fmt.Sprintf("n=%d,closed=2,epoch=%d,protocol=%d,skew=%v,mbit=%v,far=%d", g.operators, g.epochBlocks,
		g.final, g.stakeSkew, g.mbit, r.IntN(2))
	if g.Traffic = []string{simOrdinary}; g.chance(50) {
		g.Traffic = append(g.Traffic, simReserved)
	}
	if g.add(simEvent{Do: "hubs-on"}); g.Seed%2 == 1 {
		g.add(simEvent{At: g.faultsAt + r.IntN(60), Do: "hubs-off"})
	}
}

// announceHubs posts the admin's release notice with the committee size at which hubs start.
func (s *sim) announceHubs(from uint16) {
	s.ethereum.change(func() {
		s.ethereum.emit(s.ethereum.deployment.EspressoAVS, bindings.EspressoAVSMetaData, "ReleaseNotice",
			[]common.Hash{{1}}, registry.VersionWithHubs("v1.0.0", types.ProtocolHubs, from),
			uint64(time.Now().Unix()), "")
	})
}

func (s *sim) hasHubs() bool { return s.blocks[s.height()].WithHubs() }

func (s *sim) turnHubsOn(simEvent) {
	s.announceHubs(1)
	s.sleepUntil(s.hasHubs)
}

func (s *sim) turnHubsOff(simEvent) {
	s.sleepUntil(s.hasHubs)
	s.announceHubs(types.NoHubs)
	s.sleepUntil(func() bool { return !s.hasHubs() })
}

func (o *simOperator) isLeaf(table *committee.Committee) bool {
	return epochs.RoleIn(table, o.member.Operator) == epochs.RoleLeaf
}

// isUnindexed reports whether a lookup failed because the node does not index the blocks from its time as a leaf.
func (s *sim) isUnindexed(err error, h types.Height) bool {
	return s.blocks[h].WithHubs() && !s.hasHubs() && strings.Contains(err.Error(), "this node was a leaf")
}

// hasHub reports whether the operator is no leaf in the table's epoch, or can reach one of its hubs for which counts
// returns true.
func (o *simOperator) hasHub(table *committee.Committee, counts func(*simOperator) bool) bool {
	if !o.isLeaf(table) {
		return true
	}
	hubs := epochs.HubsIn(table, o.member.Operator)
	return slices.ContainsFunc(o.s.operators, func(hub *simOperator) bool {
		i, in := table.Index(hub.member.Operator)
		return in && slices.Contains(hubs, i) && hub.works() && hub.zone == o.zone && counts(hub)
	})
}

// checkLeaves runs at the end. If hubs are on, an operator without a socket is a leaf. It must then only be connected
// to hubs, and must not store their payloads.
func (s *sim) checkLeaves(running []*simOperator) {
	if !s.hasHubs() {
		return
	}
	for _, o := range running {
		s.checkFeaturesAreOff(o)
		if !s.setup.amongLast(o.index, s.setup.closed) || o.cfg.Storage.Archive {
			continue
		}
		s.expect(simRecoveryLimit, func() error {
			peers := o.process.node.Network.Connected()
			return errorIf(peers > 4, "leaf %d has %d peers, want at most its four hubs", o.index, peers)
		})
		for a, h := range s.payloads {
			if b := s.blocks[h]; b.WithHubs() && len(b.payload) > 0 && !o.lacksPayload(a) {
				s.failf("leaf %d stores the payload of %v", o.index, b)
			}
		}
	}
}

// checkFeaturesAreOff fails unless the node rejects a fair transaction and a blob, and names hubs as the reason.
func (s *sim) checkFeaturesAreOff(o *simOperator) {
	nodes, errs := s.newClient(o.url()), make([]error, 2)
	errs[0] = s.submitTo(o, s.newTx(simFair, simNamespaces[simFair], 100))
	s.withoutTurn(func() { _, errs[1] = nodes.SubmitBlob(s.t.Context(), nil, simNamespaces[simBlobs], [][]byte{{1}}) })
	for i, kind := range []string{simFair, simBlobs} {
		if errs[i] == nil || !strings.Contains(errs[i].Error(), "hubs") {
			s.failf("node %d does not reject %s traffic because of hubs: %v", o.index, kind, errs[i])
		}
	}
}
