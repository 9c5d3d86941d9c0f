package operator

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/espresso-avs/espresso/core/types"
)

// simScenario describes one run of the simulation. Times are in virtual seconds.
type simScenario struct {
	Seed        uint64   // Chooses the data, the sizes and the entry nodes of transactions.
	Network     string   // See wanSettings.
	Joiners     int      // The first operators, which are not in the genesis table.
	PrunedL1    bool     `yaml:"pruned_l1"`    // If set, Ethereum only serves recent state.
	SlowHistory bool     `yaml:"slow_history"` // If set, old blocks take very long to index.
	Checkpoint  int      // The time between two checkpoints.
	Traffic     []string `yaml:",flow"`
	Operators   []simSettings
	Events      []simEvent
}

// simSettings holds the choices of one operator.
type simSettings struct {
	Config string // A part of operator.yaml.
	Signer bool   `yaml:",omitempty"` // If set, the key is in a remote signer.
	Relay  bool   `yaml:",omitempty"`
}

// simEvent is one entry of the timeline. Do is a key of simActions.
type simEvent struct {
	At         int
	Do         string
	For        int   `yaml:",omitempty"`
	Nodes      []int `yaml:",omitempty"`
	Rate       int   `yaml:",omitempty"` // Transactions per second.
	Bytes      int   `yaml:",omitempty"`
	Namespaces int   `yaml:",omitempty"`
	Fair       bool  `yaml:",omitempty"` // If set, a flood consists of submissions for fair ordering.
}

// String returns YAML with one line for each operator and event.
func (c *simScenario) String() string {
	var root yaml.Node
	_ = root.Encode(c) // All fields can be encoded.
	for _, field := range root.Content {
		for _, item := range field.Content {
			item.Style = yaml.FlowStyle
		}
	}
	text, _ := yaml.Marshal(&root)
	return string(text)
}

// simGenerator turns a seed into a scenario.
type simGenerator struct {
	*rand.Rand
	simScenario
	n, epoch, mbit int
	faultsAt       int // Faults begin soon after this time, so that they overlap.
	faultsEnd      int
}

func pickOne[T any](r *rand.Rand, choices ...T) T { return choices[r.IntN(len(choices))] }

func (g *simGenerator) chance(percent int) bool { return g.IntN(100) < percent }

// someNodes returns at least one operator, and at most limit.
func (g *simGenerator) someNodes(limit int) []int {
	return slices.Sorted(slices.Values(g.Perm(g.n)[:1+g.IntN(limit)]))
}

func (g *simGenerator) add(e simEvent) { g.Events = append(g.Events, e) }

func newSimScenario(seed uint64) *simScenario {
	r := rand.New(rand.NewPCG(seed, 1))
	g := &simGenerator{Rand: r, n: pickOne(r, 4, 4, 4, 4, 5, 5, 7), epoch: pickOne(r, 24, 32, 64, 16_384),
		mbit: pickOne(r, 4, 10, 50, 1000), faultsAt: pickOne(r, 20, 60, 60, 220) + r.IntN(40)}
	protocol := pickOne(r, 2, 3, types.ProtocolLatest, types.ProtocolLatest)
	g.Seed, g.PrunedL1, g.Checkpoint = seed, g.chance(70), pickOne(r, 5, 20, 60)
	g.PrunedL1 = g.PrunedL1 && protocol >= 3 // Protocol 2 can need an archive endpoint at an epoch root.
	g.SlowHistory = g.chance(50)
	g.Network = fmt.Sprintf("n=%d,epoch=%d,protocol=%d,skew=%v,mbit=%d,slow=%d,far=%d", g.n, g.epoch, protocol,
		pickOne(r, 0, 0, 0.3, -0.3, 1), g.mbit, r.IntN(2), r.IntN(2))
	g.Traffic = []string{simOrdinary}
	for _, kind := range []string{simPaid, simEncrypted, simFair} {
		if g.chance(35) {
			g.Traffic = append(g.Traffic, kind)
		}
	}
	if g.epoch < 100 { // With long epochs, the stake table and the protocol cannot change during a run.
		g.addMembershipChanges()
		if protocol < types.ProtocolLatest && g.chance(70) {
			g.add(simEvent{At: g.IntN(g.faultsAt + 30), Do: "upgrade"})
		}
	}
	g.addFaults()
	g.addLoad()
	for _, reader := range []string{"client", "full-node", "archive"} {
		if g.chance(30) {
			g.add(simEvent{At: g.IntN(g.faultsEnd), Do: reader})
		}
	}
	g.chooseSettings()
	g.addReservations()
	g.addFaultyAuthors()
	slices.SortStableFunc(g.Events, func(a, b simEvent) int { return a.At - b.At })
	return &g.simScenario
}

// addMembershipChanges never removes operator 0, which is the network's archive if it needs one.
func (g *simGenerator) addMembershipChanges() {
	if g.chance(20) { // The whole genesis committee is replaced, and one more operator joins afterward.
		g.Joiners, g.faultsAt = g.n-1-g.IntN(g.n-3), g.faultsAt+4*g.epoch
		for i := range g.n {
			switch {
			case i >= g.Joiners:
				g.add(simEvent{At: 10 + g.IntN(10), Do: "leave", Nodes: []int{i}, For: 1})
			case i == 1:
				g.add(simEvent{At: g.faultsAt, Do: "join", Nodes: []int{i}})
			default:
				g.add(simEvent{At: g.IntN(10), Do: "join", Nodes: []int{i}})
			}
		}
		return
	}
	g.Joiners = pickOne(g.Rand, 0, 0, 1, 2)
	for i := range g.Joiners {
		g.add(simEvent{At: g.IntN(20) + i*g.faultsAt, Do: "join", Nodes: []int{i}})
	}
	for i, do := range []string{"leave", "rotate-key"} {
		if g.chance(25) {
			g.add(simEvent{At: g.IntN(g.faultsAt), Do: do, Nodes: []int{g.n - 1 - i}, For: pickOne(g.Rand, 0, 5, 60)})
		}
	}
}

func (g *simGenerator) addFaults() {
	g.faultsEnd = g.faultsAt
	percent, long := pickOne(g.Rand, 15, 30, 45), pickOne(g.Rand, 0, 60, 80)
	for _, e := range []simEvent{
		{Do: "crash", Nodes: g.someNodes(1)}, {Do: "crash", Nodes: g.someNodes(g.n)},
		{Do: "restart", Nodes: g.someNodes(g.n)}, {Do: "lose-store", Nodes: []int{1 + g.IntN(g.n-1)}},
		{Do: "slow-indexer", Nodes: g.someNodes(g.n / 2)}, {Do: "full-disk", Nodes: g.someNodes(2)},
		{Do: "partition", Nodes: g.someNodes(g.n / 2)}, {Do: "no-checkpoints"},
		{Do: pickOne(g.Rand, "l1-stall", "l1-unreachable")}, {Do: "l1-no-finality"},
	} {
		if !g.chance(percent) {
			continue
		}
		e.At, e.For = g.faultsAt+g.IntN(20), 1+g.IntN(25)
		if e.Do == "restart" || e.Do == "lose-store" {
			e.At, e.For = e.At+g.IntN(40), 1
		} else if g.chance(long) { // The fault outlasts the limits for recovery and for the health check.
			e.For = 160 + g.IntN(20)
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
		g.add(simEvent{At: fault.At + min(fault.For/2, 28), Do: "restart", For: 1, Nodes: g.someNodes(g.n)})
	case fault.Do == "lose-store":
		g.add(simEvent{At: fault.At - 5, Do: "crash", For: 160, Nodes: g.someNodes(1)})
		g.faultsEnd = max(g.faultsEnd, fault.At+160)
	case fault.Do == "slow-indexer":
		g.add(simEvent{At: fault.At, Do: "load", For: min(fault.For, 40), Nodes: g.someNodes(1), Rate: 12, Bytes: 500})
	}
}

// addLoad adds bursts to the few transactions that users always send. A busy chain costs ten times the CPU time.
func (g *simGenerator) addLoad() {
	if g.chance(60) {
		e := simEvent{At: g.faultsAt - 10 + g.IntN(35), Do: "load", For: pickOne(g.Rand, 5, 15, 40),
			Nodes: g.someNodes(3), Bytes: pickOne(g.Rand, 16, 200, 200, 4096, 65_536, 1_000_000),
			Namespaces: pickOne(g.Rand, 1, 8, 4096)}
		e.Rate = min(max(100_000/e.Bytes, 1), 10*len(e.Nodes))
		e.For = min(e.For, 3_000_000/e.Bytes)
		g.add(e)
	}
	if g.mbit < 10 && g.chance(50) { // The load exceeds the capacity.
		g.add(simEvent{At: 5 + g.IntN(10), Do: "load", For: 50, Nodes: g.someNodes(g.n), Rate: 250, Bytes: 2000,
			Namespaces: pickOne(g.Rand, 1, 4096, 4096)})
	}
}

func (g *simGenerator) chooseSettings() {
	prunes, sharesOnly, relay := g.chance(40), g.chance(50), g.chance(25)
	for i := range g.n {
		var storage []string
		switch {
		case i == 0 && prunes || g.chance(10):
			storage = append(storage, "archive: true")
		case prunes: // No outage lasts as long as a retention period, which is two weeks on a real network.
			storage = append(storage, fmt.Sprintf("retention_l1_blocks: %d, prune_blocks: %t",
				(g.faultsEnd-g.faultsAt+60)*pickOne(g.Rand, 1, 1, 10)/int(simL1Block.Seconds()), g.chance(50)))
		}
		if i > 0 && sharesOnly && g.chance(70) {
			storage = append(storage, "shares_only: true, recent_payloads: 20s")
		}
		g.Operators = append(g.Operators, simSettings{Signer: g.chance(10), Relay: relay && g.chance(80),
			Config: fmt.Sprintf("{start_from: %s, storage: {%s}}",
				pickOne(g.Rand, FromCheckpoint, FromCheckpoint, FromGenesis), strings.Join(storage, ", "))})
	}
	for i, o := range g.Operators {
		if g.chance(20) {
			g.Operators[i].Config = "{consensus: {no_vote_broadcast: true}, " + o.Config[1:]
		}
	}
}
