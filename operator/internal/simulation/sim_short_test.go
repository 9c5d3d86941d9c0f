package simulation

import (
	"fmt"
	"strings"

	"github.com/espresso-avs/espresso/operator/internal/operatortest"
)

// This file generates the short scenarios, which have the most faults for their CPU time.

// simLongEvery is the distance between two new seeds with a long scenario. It shares no factor with the divisors that
// select hubs.
const simLongEvery = 7

func (g *simGenerator) isShort() bool { return g.Seed >= simFirstNewSeed && g.Seed%simLongEvery != 0 }

// chooseShort chooses a small network with little traffic, and two bursts of brief faults that overlap.
func (g *simGenerator) chooseShort() {
	g.chooseSmallNetwork()
	g.staying, g.faultsAt = g.Perm(g.operators), 8+g.IntN(15)
	if g.hasEpochs() && g.operators > 4 && g.chance(30) {
		g.Joiners = 1
		g.add(simEvent{At: g.IntN(10), Do: "join", Nodes: []int{0}})
	}
	if g.has("hubs-on") {
		g.faultsAt += 2 * g.epochBlocks // Earlier events would all begin together with the hubs.
	}
	for _, at := range []int{g.faultsAt, g.faultsAt + 25 + g.IntN(15)} {
		for range 2 + g.IntN(2) {
			g.addBriefFault(at + g.IntN(8))
		}
	}
	if light := g.lightOperators(); g.hasEpochs() && len(light) > 0 && g.chance(50) {
		e := simEvent{At: g.faultsAt + g.IntN(30), Do: "lose-store", For: 1, Nodes: g.someOf(light, 1)}
		if g.hasBlobs() && 3*g.stake(e.Nodes[0]) < g.stayingStake() {
			e.Do, e.At, e.Alone = "lose-disk", g.faultsEnd, true
		}
		g.add(e)
	}
	if g.has("hubs-on") && g.Seed%2 == 1 {
		g.add(simEvent{At: g.faultsAt - g.IntN(20), Do: "hubs-off"})
	}
	if g.chance(40) {
		g.add(simEvent{At: g.IntN(g.faultsEnd), Do: pickOne(g.Rand, "client", "client", "full-node", "archive")})
	}
	for range g.operators {
		g.Operators = append(g.Operators, simSettings{Signer: g.chance(5), Config: pickOne(g.Rand, "{}", "{}", "{}",
			"{storage: {shares_only: false}}", "{start_from: genesis}")})
	}
}

func (g *simGenerator) chooseSmallNetwork() {
	r, first := g.Rand, operatortest.NewestProtocol
	g.wanSettings = wanSettings{operators: pickOne(r, 4, 4, 5), epochBlocks: pickOne(r, 24, 24, 24, 32, simLongEpoch),
		mbit: pickOne(r, 10.0, 25, 50), stakeSkew: pickOne(r, 0, 0.3, 0.7, -0.7, 1.3)}
	kinds := []string{simBlobs, simReserved}
	if g.hasHubs() {
		g.operators, g.closed, g.epochBlocks = pickOne(r, 5, 6), 2, 24
		g.add(simEvent{Do: "hubs-on"})
	} else if kinds = append(kinds, simFair, simPaid); g.hasEpochs() {
		kinds = append(kinds, simEncrypted)
	}
	if g.final = first; g.hasEpochs() && g.chance(15) {
		first--
		g.add(simEvent{At: g.IntN(30), Do: "upgrade"})
	}
	g.Checkpoint, g.PrunedL1 = pickOne(r, 5, 5, 20), g.chance(70)
	g.Network = fmt.Sprintf("n=%d,closed=%d,epoch=%d,protocol=%d,skew=%v,mbit=%v,far=%d", g.operators, g.closed,
		g.epochBlocks, first, g.stakeSkew, g.mbit, r.IntN(2))
	if g.Traffic = []string{simOrdinary}; g.chance(60) {
		g.Traffic = append(g.Traffic, pickOne(r, kinds...))
	}
}

func (g *simGenerator) addBriefFault(at int) {
	e := simEvent{At: at, For: 1 + g.IntN(pickOne(g.Rand, 5, 15, 25)), Do: pickOne(g.Rand, "crash", "crash", "crash",
		"restart", "offline", "partition", "dead-connections", "stalled-disk", "full-disk", "slow-indexer", "overload",
		pickOne(g.Rand, "l1-stall", "l1-unreachable", "l1-no-finality"))}
	switch e.Nodes = g.someOf(g.staying, pickOne(g.Rand, 1, 2, g.operators)); {
	case strings.HasPrefix(e.Do, "l1-"):
		e.Nodes = nil
	case e.Do == "partition":
		e.Nodes = g.someOf(g.staying, g.operators/2)
	case e.Do == "dead-connections":
		e.For, e.Direction = 0, pickOne(g.Rand, "", "incoming", "outgoing")
	case e.Do == "overload":
		e.Hardware = g.overloadedHardware()
	case e.Do == "crash" && g.chance(30):
		g.add(simEvent{At: e.At - 1, Do: "load", For: 2, Nodes: e.Nodes, Rate: 10, Bytes: 5000})
	}
	g.add(e)
	g.faultsEnd = max(g.faultsEnd, e.At+e.For)
}
