package simulation

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"

	"github.com/espresso-avs/espresso/core/types"
)

// This file draws the conditions that short and long scenarios share.

func (g *simGenerator) overloadedHardware() string {
	return pickOne(g.Rand, "cpu=100,cores=1", "cpu=500,cores=1", "sync=700", "sync=2500", "cpu=200,cores=1,sync=1000")
}

// addConditions adds the machines, the beacon, fallback eras, and crashes during a restore. It uses a new random
// source, so that a change elsewhere does not affect these draws.
func (g *simGenerator) addConditions() {
	g.Rand = rand.New(rand.NewPCG(g.Seed, 77))
	g.Network += fmt.Sprint(",cpu=1,sync=", pickOne(g.Rand, 1, 3, 3, 10))
	for i := range g.Operators {
		if g.chance(25) {
			g.Operators[i].Hardware = pickOne(g.Rand, "cpu=4,cores=1", "sync=30", "cpu=8,sync=20")
		}
	}
	if g.Window > 0 { // The stake table would expire during further faults.
		return
	}
	if !g.isShort() && g.chance(25) {
		g.add(simEvent{At: g.faultsAt + g.IntN(20), Do: "overload", For: 10 + g.IntN(50),
			Nodes: g.someOf(g.staying, g.operators), Hardware: g.overloadedHardware()})
	}
	if g.hasEpochs() && g.final >= types.ProtocolOpenBeacon && g.chance(50) {
		g.Beacon = 5 + g.IntN(40)
	}
	if g.hasEpochs() && g.chance(50) {
		g.add(simEvent{At: g.IntN(g.faultsEnd), Do: "fallback", Offset: g.IntN(9) - 3,
			Eras: pickOne(g.Rand, 1, 1, 2, 5), Alone: g.chance(30)})
	}
	g.addRestoreCrashes()
}

func (g *simGenerator) addRestoreCrashes() {
	for i := range g.Events {
		e := &g.Events[i]
		if e.Do != "lose-store" && e.Do != "lose-disk" || !g.hasEpochs() || !g.chance(80) {
			continue
		}
		if !slices.ContainsFunc(e.Nodes, func(i int) bool {
			return regexp.MustCompile("genesis|archive|prune_blocks").MatchString(g.Operators[i].Config)
		}) {
			e.Crashes = strings.Fields(pickOne(g.Rand, "sync", "sync", "old-blocks", "sync old-blocks", "sync gaps"))
		}
		if e.Do == "lose-disk" && g.hasBlobs() {
			e.Crashes = append(e.Crashes, "blob-repair")
		}
	}
	// A leaf has no large files. In a long scenario, any node may be a leaf, or may prune them.
	candidates := slices.DeleteFunc(g.lightOperators(), func(i int) bool { return g.amongLast(i, g.closed) })
	if len(candidates) > 0 && g.isShort() && g.chance(25) {
		g.add(simEvent{At: g.IntN(g.faultsEnd), Do: "damage", For: 1, Nodes: g.someOf(candidates, 1),
			Crashes: []string{"repair"}})
	}
}
