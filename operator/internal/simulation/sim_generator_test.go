package simulation

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator"
	"github.com/espresso-avs/espresso/operator/internal/operatortest"
)

const (
	// simShortWindow is the slashable window of the scenarios in which it must end during the run.
	simShortWindow = 120
	// simLongEpoch is mainnet's. It does not end during a run, so its end cannot make a mute operator vote again.
	simLongEpoch     = 16_384
	simLongestOutage = 120 // In seconds.
)

// simGenerator turns a seed into a scenario. It only lists features that can have an effect in that scenario.
type simGenerator struct {
	*rand.Rand
	simScenario
	wanSettings
	final     types.Protocol // The protocol after the upgrade, if there is one.
	staying   []int          // The operators that are members from the first faults to the end.
	faultsAt  int            // Faults begin soon after this time, so that they overlap.
	faultsEnd int
	outages   int // The time by which addOutages can delay the end of the faults.
}

func pickOne[T any](r *rand.Rand, choices ...T) T { return choices[r.IntN(len(choices))] }

func (g *simGenerator) chance(percent int) bool { return g.IntN(100) < percent }

// someOf returns at least one of the operators, and at most limit.
func (g *simGenerator) someOf(operators []int, limit int) []int {
	operators = slices.Clone(operators)
	g.Shuffle(len(operators), func(i, j int) { operators[i], operators[j] = operators[j], operators[i] })
	return slices.Sorted(slices.Values(operators[:1+g.IntN(min(limit, len(operators)))]))
}

func (g *simGenerator) someNodes(limit int) []int { return g.someOf(g.Perm(g.operators), limit) }

func (g *simGenerator) add(e simEvent) { g.Events = append(g.Events, e) }

func (g *simGenerator) has(events ...string) bool {
	return slices.ContainsFunc(g.Events, func(e simEvent) bool { return slices.Contains(events, e.Do) })
}

func (g *simGenerator) hasBlobs() bool { return slices.Contains(g.Traffic, simBlobs) }

// hasEpochs reports whether epochs end during the run, so that the stake table and the protocol can change.
func (g *simGenerator) hasEpochs() bool { return g.epochBlocks < simLongEpoch }

func newSimScenario(seed uint64) *simScenario {
	g := &simGenerator{Rand: rand.New(rand.NewPCG(seed, 1)), simScenario: simScenario{Seed: seed}}
	if g.isShort() {
		g.chooseShort()
	} else {
		g.chooseLong()
	}
	g.addConditions()
	slices.SortStableFunc(g.Events, func(a, b simEvent) int { return a.At - b.At })
	return &g.simScenario
}

// chooseLong combines any features and faults, including floods and outages of several minutes.
func (g *simGenerator) chooseLong() {
	seed := g.Seed
	if g.hasHubs() {
		g.chooseHubs()
	} else {
		g.chooseNetwork()
		g.chooseTraffic()
	}
	g.addMembershipChanges()
	g.addFaults()
	g.addOutages(rand.New(rand.NewPCG(seed, 3)))
	g.addProcedures()
	g.addLoad()
	g.addFaultyAuthors()
	for _, reader := range []string{"client", "full-node", "archive"} {
		if g.chance(30) {
			g.add(simEvent{At: g.IntN(g.faultsEnd), Do: reader})
		}
	}
	g.chooseSettings()
	g.chooseDataCenter()
	g.addJunk(rand.New(rand.NewPCG(seed, 57)))
	g.addDiskLosses(rand.New(rand.NewPCG(seed, 11)))
	g.addCensorship(rand.New(rand.NewPCG(seed, 60)))
}

// chooseNetwork mostly chooses the newest protocol. Running networks still have the older ones, and upgrade from them.
func (g *simGenerator) chooseNetwork() {
	r := g.Rand
	g.wanSettings = wanSettings{
		operators:   pickOne(r, 4, 4, 4, 4, 5, 5, 7),
		epochBlocks: pickOne(r, 24, 32, 64, simLongEpoch),
		mbit:        pickOne(r, 4.0, 10, 50, 1000),
		stakeSkew:   pickOne(r, 0, 0, 0.3, -0.3, 1),
	}
	g.faultsAt = pickOne(r, 20, 60, 60, 220) + r.IntN(40)
	if g.chance(15) { // A stake table expires after half the window, so the epochs and the faults must be short.
		g.Window, g.epochBlocks, g.faultsAt = simShortWindow, 24, 20+r.IntN(40)
	}
	first := operatortest.NewestProtocol
	if g.chance(25) {
		first = pickOne[types.Protocol](r, 2, 3)
	}
	if g.final = first; first < operatortest.NewestProtocol && g.hasEpochs() && g.chance(80) {
		g.final = operatortest.NewestProtocol
		g.add(simEvent{At: g.IntN(g.faultsAt + 30), Do: "upgrade"})
	}
	if first == operatortest.NewestProtocol && rand.New(rand.NewPCG(g.Seed, 58)).IntN(5) == 0 {
		first, g.final = types.ProtocolElected, types.ProtocolElected // New networks start with this protocol.
	}
	g.Checkpoint = pickOne(r, 5, 20, 60)
	g.PrunedL1 = g.chance(70) && first >= 3 // Protocol 2 can need an archive endpoint at an epoch root.
	g.Network = fmt.Sprintf("n=%d,epoch=%d,protocol=%d,skew=%v,mbit=%v,slow=%d,far=%d", g.operators, g.epochBlocks,
		first, g.stakeSkew, g.mbit, r.IntN(2), r.IntN(2))
}

func (g *simGenerator) chooseTraffic() {
	g.Traffic = []string{simOrdinary}
	for _, c := range []struct {
		kind     string
		percent  int
		possible bool
	}{
		{simPaid, 35, true},
		{simEncrypted, 45, g.final >= 3 && g.hasEpochs()}, // The first epochs have no key.
		{simFair, 35, g.final >= 3},
		{simReserved, 60, g.final >= 3},
		{simBlobs, 60, g.final >= blob.Protocol},
	} {
		if g.chance(c.percent) && c.possible {
			g.Traffic = append(g.Traffic, c.kind)
		}
	}
}

// addMembershipChanges never removes operator 0, which is the network's archive if it needs one.
func (g *simGenerator) addMembershipChanges() {
	n := g.operators
	g.staying = g.Perm(n)
	switch {
	case !g.hasEpochs():
	case g.chance(20) && !g.hasHubs(): // The whole genesis committee is replaced, and one more operator joins later.
		g.Joiners, g.faultsAt = n-1-g.IntN(n-3), g.faultsAt+4*g.epochBlocks
		for i := range n {
			switch {
			case i >= g.Joiners:
				g.addLeave(i, 10+g.IntN(10), true)
			case i == 1:
				g.addJoin(i, g.faultsAt)
			default:
				g.add(simEvent{At: g.IntN(10), Do: "join", Nodes: []int{i}})
			}
		}
	case g.Window == 0 && g.epochBlocks < 64 && g.chance(10): // An operator joins, leaves, and loses its store.
		g.Joiners, g.faultsAt = 2, g.faultsAt+6*g.epochBlocks
		g.add(simEvent{At: g.IntN(10), Do: "join", Nodes: []int{0}})
		g.add(simEvent{At: g.IntN(10), Do: "join", Nodes: []int{1}})
		g.addLeave(1, 10, false)
		g.add(simEvent{At: g.faultsAt, Do: "lose-store", Nodes: []int{1}, For: 1})
	default:
		if g.Joiners = pickOne(g.Rand, 0, 0, 1, 2); g.Joiners > 0 {
			g.add(simEvent{At: g.IntN(20), Do: "join", Nodes: []int{0}})
		}
		if g.Joiners > 1 {
			g.addJoin(1, g.IntN(20)+g.faultsAt)
		}
		if g.chance(25) || g.Window > 0 {
			g.addLeave(n-1, g.IntN(g.faultsAt), g.chance(60))
		}
		if g.chance(25) {
			g.add(simEvent{At: g.IntN(g.faultsAt), Do: "rotate-key", Nodes: []int{n - 2},
				For: pickOne(g.Rand, 0, 5, 60)})
			g.exclude(n - 2)
		}
	}
}

func (g *simGenerator) exclude(operator int) {
	g.staying = slices.DeleteFunc(g.staying, func(i int) bool { return i == operator })
}

// addJoin adds an operator that joins late.
func (g *simGenerator) addJoin(operator, at int) {
	g.add(simEvent{At: at, Do: "join", Nodes: []int{operator}})
	g.exclude(operator)
}

// addLeave turns the node off at the end of a short window. Otherwise, it abandons the node if that is requested, and
// if no blobs depend on it.
func (g *simGenerator) addLeave(operator, at int, abandon bool) {
	g.add(simEvent{At: at, Do: "leave", Nodes: []int{operator}})
	g.exclude(operator)
	if g.Window > 0 {
		g.add(simEvent{At: at, Do: "turn-off", Nodes: []int{operator}})
	} else if abandon && !g.hasBlobs() {
		g.add(simEvent{At: at, Do: "abandon", Nodes: []int{operator}, For: pickOne(g.Rand, 1, 5, 60)})
	}
}

func (g *simGenerator) addFaults() {
	g.faultsEnd = g.faultsAt
	n, percent, long := g.operators, pickOne(g.Rand, 15, 30, 45), pickOne(g.Rand, 0, 30, 70)
	for _, e := range []simEvent{
		{Do: "crash", Nodes: g.someOf(g.staying, 1)}, {Do: "crash", Nodes: g.someOf(g.staying, n)},
		{Do: "restart", Nodes: g.someNodes(n)}, {Do: "slow-indexer", Nodes: g.someOf(g.staying, n/2)},
		{Do: "full-disk", Nodes: g.someOf(g.staying, 2)}, {Do: "partition", Nodes: g.someOf(g.staying, n/2)},
		{Do: "no-checkpoints"}, {Do: pickOne(g.Rand, "l1-stall", "l1-unreachable")}, {Do: "l1-no-finality"},
	} {
		if !g.chance(percent) {
			continue
		}
		e.At, e.For = g.faultsAt+g.IntN(20), 1+g.IntN(25)
		switch {
		case e.Do == "restart":
			e.At, e.For = e.At+g.IntN(40), 1
		case g.Window > 0:
		case g.chance(long): // The fault outlasts the limits for recovery and for the health check.
			e.For = 160 + g.IntN(20)
		case g.chance(50):
			e.For = 26 + g.IntN(20)
		}
		g.add(e)
		if g.faultsEnd = max(g.faultsEnd, e.At+e.For); g.chance(50) {
			g.aggravate(e)
		}
	}
}

// aggravate adds an event that makes a fault matter. Independent choices would rarely combine the two.
func (g *simGenerator) aggravate(fault simEvent) {
	switch {
	case strings.HasPrefix(fault.Do, "l1-"):
		g.add(simEvent{At: fault.At + min(fault.For/2, 28), Do: "restart", For: 1, Nodes: g.someNodes(g.operators)})
	case fault.Do == "crash":
		g.add(simEvent{At: fault.At - 2, Do: "load", For: 4, Nodes: fault.Nodes, Rate: 20, Bytes: 5000})
	case fault.Do == "slow-indexer":
		g.add(simEvent{At: fault.At, Do: "load", For: min(fault.For, 40), Nodes: g.someNodes(1), Rate: 12, Bytes: 500})
	}
}

// addOutages adds silent faults and stopped processes, with any length up to simLongestOutage. The first one may
// overlap with the other faults, and the rest run alone. Every scenario with a long epoch has some. The events have
// their own source r, so that a change here leaves the rest of each scenario as it is.
func (g *simGenerator) addOutages(r *rand.Rand) {
	count, longest := pickOne(r, 0, 0, 1, 2), simLongestOutage
	if !g.hasEpochs() {
		count = 1 + g.IntN(4)
	} else if g.Window > 0 {
		count, longest = min(count, 1), 20
	}
	for i := range count {
		e := simEvent{At: g.faultsAt + r.IntN(20), For: 1 + r.IntN(longest), Alone: i > 0 || r.IntN(2) == 0,
			Do: pickOne(r, "offline", "offline", "crash", "restart", "stalled-disk", "dead-connections")}
		for _, j := range r.Perm(len(g.staying))[:pickOne(r, 1, 1+r.IntN(len(g.staying)), max(1, len(g.staying)-1))] {
			e.Nodes = append(e.Nodes, g.staying[j])
		}
		if slices.Sort(e.Nodes); e.Do == "dead-connections" {
			e.For, e.Direction = 0, pickOne(r, "", "incoming", "outgoing")
		}
		g.add(e)
		g.outages += e.For + 30
	}
}

// addProcedures adds the procedures of the manual that delete data. They spare operator 0, which may be the archive,
// and the operators with a third of the stake.
func (g *simGenerator) addProcedures() {
	light := g.lightOperators()
	if len(light) == 0 {
		return
	}
	if g.chance(25) {
		e := simEvent{At: g.faultsAt + g.IntN(60), Do: "lose-store", For: 1, Nodes: g.someOf(light, 1)}
		if g.add(e); g.Window == 0 && g.chance(40) { // The node syncs while another one is offline.
			g.add(simEvent{At: e.At - 5, Do: "crash", For: 160, Nodes: g.someOf(g.staying, 1)})
			g.faultsEnd = max(g.faultsEnd, e.At+160)
		}
	}
	if g.chance(20) {
		g.add(simEvent{At: g.faultsAt + g.IntN(40), Do: "move", For: 1 + g.IntN(10), Nodes: g.someOf(light, 3)})
	}
	g.SlowHistory = g.chance(70) && g.faultsAt >= 220 && g.has("lose-store") && g.Window == 0
	if g.chance(15) && g.Window == 0 {
		g.add(simEvent{At: g.faultsEnd + g.IntN(20), Do: "lower-retention", For: 60, Nodes: g.someOf(light, 3)})
	}
}

// addDiskLosses lets operators lose their data directories in turn. Each then cannot vote for two epochs, so no other
// operator may leave. It spares the same operators as addProcedures.
func (g *simGenerator) addDiskLosses(r *rand.Rand) {
	light, percent := g.lightOperators(), map[bool]int{true: 50, false: 15}[g.hasBlobs()]
	light = slices.DeleteFunc(light, func(i int) bool { return 3*g.stake(i) == g.stayingStake() })
	if r.IntN(100) >= percent || len(light) == 0 || !g.hasEpochs() || g.Window > 0 || g.has("leave", "rotate-key") {
		return
	}
	g.SlowHistory = false // The event waits until the node has its whole history again.
	r.Shuffle(len(light), func(i, j int) { light[i], light[j] = light[j], light[i] })
	g.add(simEvent{At: g.faultsEnd, Do: "lose-disk", For: 1 + r.IntN(10), Alone: true,
		Nodes: slices.Sorted(slices.Values(light[:1+r.IntN(min(3, len(light)))]))})
}

// lightOperators returns the staying operators with at most a third of the stake, except for operator 0.
func (g *simGenerator) lightOperators() []int {
	total := g.stayingStake()
	return slices.DeleteFunc(slices.Clone(g.staying), func(i int) bool { return i == 0 || 3*g.stake(i) > total })
}

func (g *simGenerator) stayingStake() (total types.Weight) {
	for _, i := range g.staying {
		total += g.stake(i)
	}
	return total
}

// addLoad adds bursts to the few transactions that users always send. A busy chain costs ten times the CPU time.
func (g *simGenerator) addLoad() {
	if g.chance(60) {
		e := simEvent{At: g.faultsAt - 10 + g.IntN(35), Do: "load", For: pickOne(g.Rand, 5, 15, 40),
			Nodes: g.someOf(g.staying, 3), Bytes: pickOne(g.Rand, 16, 200, 200, 4096, 65_536, 1_000_000),
			Namespaces: pickOne(g.Rand, 1, 8, 4096)}
		e.Rate = min(max(100_000/e.Bytes, 1), 10*len(e.Nodes))
		e.For = min(e.For, 3_000_000/e.Bytes)
		g.add(e)
	}
	if g.mbit < 10 && g.chance(50) { // The load exceeds the capacity.
		g.add(simEvent{At: 5 + g.IntN(10), Do: "load", For: 50, Nodes: g.someNodes(g.operators), Rate: 250, Bytes: 2000,
			Namespaces: pickOne(g.Rand, 1, 4096, 4096)})
	}
	flood := simEvent{At: pickOne(g.Rand, 10, 10, g.faultsAt), Do: "flood", For: 20, Rate: 250, Bytes: 16,
		Namespaces: pickOne(g.Rand, 1, 64, 4096), Fair: g.chance(35) && !g.hasHubs()}
	if flood.Fair {
		flood.For, flood.Rate = 10, 100
	} else if g.mbit <= 10 { // Only slow links are cheap to fill.
		flood.Bytes = 500 * int(g.mbit)
	}
	if slices.Contains(g.Traffic, simReserved) && g.chance(70) {
		g.add(flood)
	}
}

// addFaultyAuthors adds operators that send their batches or blobs wrongly. The faults of batches only affect those
// that travel in two hops.
func (g *simGenerator) addFaultyAuthors() {
	if g.chance(40) && g.final >= 3 && len(g.staying) >= 4 {
		e := simEvent{At: 5 + g.IntN(g.faultsAt), Do: "bad-batches", For: 40, Nodes: g.badAuthors()}
		g.add(e)
		g.add(simEvent{At: e.At, Do: "load", For: 10, Nodes: e.Nodes, Rate: 3, Bytes: pickOne(g.Rand, 200, 20_000)})
	}
	if g.hasBlobs() && g.chance(70) {
		g.add(simEvent{At: 5 + g.IntN(g.faultsAt+20), Do: "bad-blobs", For: 20, Nodes: g.someOf(g.staying, 1)})
	}
}

func (g *simGenerator) chooseSettings() {
	// A low retention period stands for a short window. All operators would have to share it to retain blobs.
	lowRetention := g.chance(40) && !g.hasBlobs() && g.Window == 0
	prunes := lowRetention || g.Window > 0
	sharesOnly, relay := g.chance(60) && g.hasEpochs() && !g.hasHubs(), g.chance(40) && g.hasBlobs()
	if sharesOnly {
		g.DADraws = 3 // By default, all these operators are on the DA committee, and so keep whole payloads.
	}
	for i := range g.operators {
		var storage []string
		switch {
		case i == 0 && (prunes || g.has("lower-retention")) || g.chance(10) && !g.has("lower-retention"):
			storage = append(storage, "archive: true")
		case prunes:
			storage = append(storage, fmt.Sprintf("prune_blocks: %t", g.chance(50)))
			if lowRetention { // No outage lasts as long as a retention period, which is two weeks on a real network.
				storage = append(storage, fmt.Sprint("retention_l1_blocks: ",
					(g.faultsEnd+g.outages-g.faultsAt+60)/int(simL1Block.Seconds())))
			}
		}
		if i > 0 && sharesOnly && g.chance(70) {
			storage = append(storage, "recent_payloads: 20s")
		} else if i%2 == 0 { // The others have the sample's setting, with which no payload is deleted during a run.
			storage = append(storage, "shares_only: false")
		}
		config := fmt.Sprintf("start_from: %s, storage: {%s}",
			pickOne(g.Rand, operator.FromCheckpoint, operator.FromCheckpoint, operator.FromGenesis),
			strings.Join(storage, ", "))
		if g.chance(20) {
			config += ", consensus: {no_vote_broadcast: true}"
		}
		g.Operators = append(g.Operators, simSettings{Config: "{" + config + "}", Signer: g.chance(10),
			Relay: relay && (g.chance(80) || i == 0)})
	}
}

// chooseDataCenter puts some fast networks into one data center. Transactions then go to the leaders instead of into
// batches, and a leader sends a large payload to the DA committee.
func (g *simGenerator) chooseDataCenter() {
	if g.mbit == 1000 && !g.has("bad-batches") && g.chance(50) {
		g.Network += ",near=1"
		g.add(simEvent{At: 10 + g.IntN(g.faultsAt), Do: "load", For: 2, Nodes: g.staying, Rate: 10, Bytes: 200_000})
	}
}
