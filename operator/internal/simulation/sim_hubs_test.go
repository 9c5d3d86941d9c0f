package simulation

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/encrypted"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/epochs"
	"github.com/espresso-avs/espresso/operator/internal/operatortest"
)

// This file has the scenarios, the events and the checks for hubs.

const (
	// simFirstNewSeed is the lowest seed at which a hunt starts. A quarter of the seeds from here have hubs. The lower
	// ones have none, and are all long.
	simFirstNewSeed = 1_000_000_000_000
	// simFirstHubSeed is the seed from which all scenarios have hubs.
	simFirstHubSeed = 1_000_000_000_000_000
)

const simReservedAtLeaves = "reserved transactions at leaves" // An entry of sim.counts.

func (g *simGenerator) hasHubs() bool {
	return g.Seed >= simFirstHubSeed || g.Seed >= simFirstNewSeed && g.Seed%8 < 2
}

// chooseHubs chooses a network that selects hubs, and its traffic. With an odd seed, it turns them off again.
func (g *simGenerator) chooseHubs() {
	r := g.Rand
	g.wanSettings = wanSettings{operators: pickOne(r, 5, 6, 6, 7), closed: 2, epochBlocks: pickOne(r, 24, 32),
		mbit: pickOne(r, 10.0, 50), stakeSkew: pickOne(r, 0, 0, 0.3, -0.3)}
	if g.chance(40) { // There are more dialable operators than the eight seats, so the roles change with the epoch.
		g.operators, g.closed = 10, r.IntN(2)
	}
	if g.losesHubs() {
		g.chooseNetworkThatLosesHubs()
	}
	g.final, g.faultsAt = operatortest.NewestProtocol, 20+r.IntN(60)
	if g.Seed%3 == 0 { // Networks also select hubs without a later upgrade.
		g.final = types.ProtocolHubs
	}
	g.Checkpoint, g.PrunedL1 = pickOne(r, 5, 20, 60), g.chance(70)
	g.Network = fmt.Sprintf("n=%d,closed=%d,epoch=%d,protocol=%d,skew=%v,mbit=%v,far=%d", g.operators, g.closed,
		g.epochBlocks, g.final, g.stakeSkew, g.mbit, r.IntN(2))
	if g.Traffic = []string{simOrdinary}; g.chance(50) {
		g.Traffic = append(g.Traffic, simReserved)
	}
	if g.hasBlobsWithHubs() {
		g.Traffic = append(g.Traffic, simBlobs)
	}
	if g.add(simEvent{Do: "hubs-on"}); g.Seed%2 == 1 {
		g.add(simEvent{At: g.faultsAt + r.IntN(60), Do: "hubs-off"})
		for _, kind := range []string{simFair, simEncrypted} {
			if g.chance(40) {
				g.Traffic = append(g.Traffic, kind)
			}
		}
	}
}

// badAuthors chooses the operators of a bad-batches event. A leaf sends no batches, and hubs count by their number.
func (g *simGenerator) badAuthors() []int {
	if !g.hasHubs() {
		return g.someOf(g.staying, (g.operators-1)/3)
	}
	dialable := slices.DeleteFunc(slices.Clone(g.staying), func(i int) bool { return g.amongLast(i, g.closed) })
	return g.someOf(dialable, max(1, (len(dialable)-1)/3))
}

// announceHubs posts the admin's release notice with the committee size at which hubs start.
func (s *sim) announceHubs(from uint16) {
	s.release.hubsFrom = from
	s.announceRelease()
}

func (s *sim) hasHubs() bool { return s.blocks[s.height()].WithHubs() }

func (s *sim) turnHubsOn(simEvent) {
	s.announceHubs(1)
	s.sleepUntil(s.hasHubs)
	s.sleep(time.Second)
	for _, o := range s.operators {
		if p := o.serving(); p != nil && o.synced && s.blocks[min(p.view.Tip(), s.height())].WithHubs() {
			s.checkFeaturesAreOff(o)
		}
	}
}

func (s *sim) turnHubsOff(simEvent) {
	s.sleepUntil(s.hasHubs)
	s.announceHubs(types.NoHubs)
	s.sleepUntil(func() bool { return !s.hasHubs() })
	for _, kind := range s.scenario.Traffic {
		delete(s.counts, kind+" transactions") // checkCoverage then requires each kind to work after hubs.
	}
}

// isOffWithHubs reports whether a network with hubs rejects a kind of traffic, and drops what is pending of it.
func isOffWithHubs(kind string) bool { return kind == simFair || kind == simEncrypted }

func (o *simOperator) isLeaf(table *committee.Committee) bool {
	return epochs.RoleIn(table, o.member.Operator) == epochs.RoleLeaf
}

// isUnindexed reports whether a lookup failed because the node was a leaf at height h, and has no hub now that has
// indexed that block.
func (o *simOperator) isUnindexed(err error, h types.Height) bool {
	then, _ := o.s.simLedger.Committee(o.s.blocks[h].Slot.Epoch)
	then, now := then.WithEra(o.s.blocks[h].Slot.Era), o.s.withNewestHubs(o.s.currentTable())
	canAsk := o.isLeaf(now) && o.hasHub(now, func(hub *simOperator) bool { return !hub.isLeaf(then) })
	return o.isLeaf(then) && !canAsk && strings.Contains(err.Error(), "this node was a leaf")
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
		return in && slices.Contains(hubs, i) && hub.works() && hub.zone == o.zone && counts(hub) && hub.knows(o)
	})
}

// knows returns false if the other operator left before the oldest block that this node has synced so far. A node only
// admits the former operators of its own stake tables.
func (o *simOperator) knows(other *simOperator) bool {
	s, p := o.s, o.serving()
	if p == nil || other.isMember() || p.node.Indexer.Gaps().Size() == 0 {
		return true
	}
	first, err := p.node.Disk.First()
	s.must(err)
	for e := s.currentTable().Epoch(); e > 0; e-- {
		if table, ok := s.simLedger.Committee(e - 1); ok {
			if _, member := table.Index(other.member.Operator); member {
				return first <= s.start.Params.Last(e-1)
			}
		}
	}
	return true
}

// checkLeaves runs at the end. If hubs are on, an operator without a socket is a leaf. It must then only be connected
// to hubs, and must not store new payloads.
func (s *sim) checkLeaves(running []*simOperator) {
	if !s.hasHubs() {
		return
	}
	for _, o := range running {
		s.checkFeaturesAreOff(o)
		if !s.setup.amongLast(o.index, s.setup.closed) || o.cfg.Storage.Archive {
			continue
		}
		s.expect(simRecoveryLimit, o.checkPeersAreHubs)
		if o.isMember() {
			o.checkOmitsPayloads()
		}
	}
}

// checkOmitsPayloads has a leaf with an empty mempool get a transaction ordered. It must not store that payload, unless
// it has recently restarted with batches. It may have stored earlier ones, while it held transactions from the mesh.
func (o *simOperator) checkOmitsPayloads() {
	s, tx := o.s, o.s.newTx(simOrdinary, 1, 100)
	s.expectProgress(func() error { return s.submitTo(o, tx) })
	s.expectProgress(func() error {
		h := s.ordered[tx.Hash()]
		return errorIf(h == 0 || o.process.view.Tip() < h, "leaf %d does not see its last transaction", o.index)
	})
	b := s.blocks[s.ordered[tx.Hash()]]
	if !o.lacksPayload(types.Availability{Epoch: b.Slot.Epoch, Payload: b.Header.Payload}) &&
		!o.process.node.Indexer.MayContainHeld(b.Block) {
		s.failf("leaf %d stores the payload of %v", o.index, b)
	}
}

// checkPeersAreHubs returns an error if a leaf has a peer other than its gateways and its hubs of the current and the
// next epoch. These epochs are so short that a node always connects for the next one.
func (o *simOperator) checkPeersAreHubs() error {
	node := o.process.node
	hubs := node.Tables.OwnHubs(node.Progress.Epoch())
	if next, _, err := node.Epochs.Upcoming(); err == nil {
		for _, i := range epochs.HubsIn(next, node.Self) {
			hubs = append(hubs, next.Operator(i))
		}
	}
	for _, peer := range o.s.operators {
		isGateway := !o.s.setup.amongLast(peer.index, o.s.setup.closed) && o.isMember() // These networks are small.
		if a := peer.member.Operator; node.Network.IsConnected(a) && !isGateway && !slices.Contains(hubs, a) {
			return fmt.Errorf("leaf %d is connected to node %d, which is neither its hub nor a gateway", o.index,
				peer.index)
		}
	}
	return nil
}

// checkFeaturesAreOff fails unless the node rejects a fair transaction and a ciphertext, and names hubs as the reason.
func (s *sim) checkFeaturesAreOff(o *simOperator) {
	errs := make([]error, 2)
	errs[0] = s.submitTo(o, s.newTx(simFair, simNamespaces[simFair], 100))
	ciphertext := s.newTx(simEncrypted, simNamespaces[simEncrypted], encrypted.MinBytes)
	copy(ciphertext.Data, "espresso/cipher\x01")
	errs[1] = s.submitTo(o, ciphertext)
	for i, kind := range []string{simFair, simEncrypted} {
		if errs[i] == nil || !strings.Contains(errs[i].Error(), "hubs") {
			s.failf("node %d does not reject %s traffic because of hubs: %v", o.index, kind, errs[i])
		}
	}
}
