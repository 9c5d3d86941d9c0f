package hotshot_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/sim"
	"github.com/espresso-avs/espresso/core/types"
)

// rootL1 is the number of the L1 block that the headers refer to in a cluster from newRootFallback.
const rootL1 = 120

// newRootFallback returns four nodes that have just entered a fallback era in which they must propose the epoch root,
// the block that fixes a future stake table. The nodes listed in released behave like release 0.2.0.
func newRootFallback(t *testing.T, protocol types.Protocol, released ...types.OperatorIndex) *cluster {
	t.Helper()
	h := newClusterWith(t, 4, epochBlocks, nil, protocol)
	h.silent, h.newMachine = true, hotshot.Broken(hotshot.LaneRootNeedsL1)
	for _, i := range released {
		h.restart(i)
	}
	h.newMachine = hotshot.New
	h.startEpochs()
	for _, r := range h.nodes {
		r.readsByHand = true
	}
	for range h.cfg.Params.Root(0) - 1 {
		h.deliverAll()
		h.answerBuild(h.leader().index, 3)
	}
	h.deliverAll()
	h.timeOutEra(0, 1, 2, 3)
	h.deliverAll()
	return h
}

// advanceL1 lets Ethereum finalize more blocks. The given nodes restart with the current rules in the meantime.
func (cl *cluster) advanceL1(blocks uint64, restarted ...types.OperatorIndex) {
	final := rootL1 + blocks
	cl.nowMs += 12_000 * blocks
	for _, i := range restarted {
		cl.restart(i)
		cl.step(i, "", hotshot.Start{})
		cl.finalized(i, max(rootL1, final-min(final, 511)), final) // a node reads at most 512 blocks at its start
	}
	for i := range cl.nodes {
		cl.finalized(types.OperatorIndex(i), rootL1+1, final)
	}
}

// answerRecentReads responds to every node's requests for a stake table at a block after rootL1.
func (cl *cluster) answerRecentReads(table types.Hash) {
	for _, r := range cl.nodes {
		for _, q := range slices.Clone(r.tableReads) {
			if q.L1.Number > rootL1 {
				cl.step(r.index, "", hotshot.TableRead{Epoch: q.Epoch, L1: q.L1, Table: table})
			}
		}
	}
}

// runUntilRoot runs up to 50 view timeouts, in which only the given nodes can read the stake table at rootL1. All nodes
// can read it at later blocks, where it is unchanged. It returns the decided epoch root (the block that names the
// table), or nil if there is none.
func (cl *cluster) runUntilRoot(readers ...types.OperatorIndex) *types.Block {
	return cl.runUntilRootWith(cl.table(2).Commitment(), readers...)
}

// runUntilRootWith is like runUntilRoot, with the given stake table at the later blocks.
func (cl *cluster) runUntilRootWith(recent types.Hash, readers ...types.OperatorIndex) *types.Block {
	root := cl.cfg.Params.Root(0)
	for range 50 {
		cl.nowMs += cl.cfg.TauMs
		cl.answerRecentReads(recent)
		for _, i := range readers {
			cl.answerTableRead(i, cl.table(2).Commitment())
		}
		cl.runLanes()
		if cl.nodes[0].height() >= root {
			cl.wantAgreement()
			return cl.nodes[0].decided[root-1].Block
		}
		cl.timeOutAll()
	}
	return nil
}

func TestFallbackEraAtRootEndsAfterEthereumOutage(t *testing.T) {
	all := []types.OperatorIndex{0, 1, 2, 3}
	for name, c := range map[string]struct {
		blocks             uint64
		readers, restarted []types.OperatorIndex
	}{
		"6 minutes":                         {32, all, nil},
		"19 minutes, state pruned":          {96, nil, nil},
		"80 minutes, archives, two restart": {400, all, all[2:]},
		"2 hours, archives, two restart":    {600, all, all[2:]},
		"2 hours, state pruned, restart":    {600, nil, all},
	} {
		for protocol := types.ProtocolBase; protocol <= types.ProtocolLatest; protocol++ {
			t.Run(fmt.Sprintf("%s, protocol %d", name, protocol), func(t *testing.T) {
				h := newRootFallback(t, protocol)
				h.advanceL1(c.blocks, c.restarted...)
				root := h.runUntilRoot(c.readers...)
				if root == nil {
					t.Fatalf("the chain has halted: %s", h.heights())
				}
				wantKept := protocol >= types.ProtocolKeptTable || c.readers == nil
				if kept := root.Header.NextTable.IsZero(); kept != wantKept {
					t.Fatalf("the root keeps the table: %t, want %t", kept, wantKept)
				}
			})
		}
	}
}

// newUpgradedHaltedNetwork halts a network that runs release 0.2.0, after some operators have already proposed a future
// stake table in a fallback era, and upgrades it. The proposals are recorded and cannot be replaced, and the providers
// have pruned the L1 state that they refer to.
func newUpgradedHaltedNetwork(t *testing.T, proposers int) *cluster {
	t.Helper()
	all := []types.OperatorIndex{0, 1, 2, 3}
	h := newRootFallback(t, types.ProtocolSuspension, all...)
	for _, i := range all[:proposers] {
		h.answerTableRead(i, h.table(2).Commitment())
	}
	h.answerLaneBuilds()
	h.deliveries = nil
	h.newMachine = hotshot.Broken(hotshot.LaneRootNeedsL1)
	h.advanceL1(96, all...)
	if h.runUntilRoot() != nil {
		t.Fatal("the released rules did not halt")
	}
	h.newMachine = hotshot.New
	h.advanceL1(600, all...)
	return h
}

func TestHaltedNetworkResumesAfterUpgrade(t *testing.T) {
	for proposers := range 5 {
		t.Run(fmt.Sprintf("%d lanes proposed", proposers), func(t *testing.T) {
			if h := newUpgradedHaltedNetwork(t, proposers); h.runUntilRoot() == nil {
				t.Fatalf("the chain is still halted: %s", h.heights())
			}
		})
	}
}

// TestHaltedNetworkWithChangedStakeResumes covers the one case that needs an archive endpoint: the stake has changed,
// and neither the operators that proposed the table in the fallback era nor the others are a quorum.
func TestHaltedNetworkWithChangedStakeResumes(t *testing.T) {
	changed := types.Hash{7}
	for proposers := range 5 {
		t.Run(fmt.Sprintf("%d lanes proposed", proposers), func(t *testing.T) {
			h := newUpgradedHaltedNetwork(t, proposers)
			if halted := h.runUntilRootWith(changed) == nil; halted != (proposers == 2) {
				t.Fatalf("halted without an archive: %t: %s", halted, h.heights())
			}
			if h.runUntilRootWith(changed, 2) == nil {
				t.Fatalf("the chain is still halted with an archive: %s", h.heights())
			}
		})
	}
}

// TestFallbackEraAtRootEndsDuringRollingUpgrade checks that upgraded nodes and nodes that run release 0.2.0 vote for
// each other's proposals in a fallback era.
func TestFallbackEraAtRootEndsDuringRollingUpgrade(t *testing.T) {
	h := newRootFallback(t, types.ProtocolSuspension, 0, 1)
	if h.runUntilRoot() != nil {
		t.Fatal("a root was decided while Ethereum was offline")
	}
	h.advanceL1(32)
	if root := h.runUntilRoot(0, 1, 2, 3); root == nil || root.Header.NextTable.IsZero() {
		t.Fatalf("no root with the new table was decided: %s", h.heights())
	}
}

// TestLaneRootWithUnreadTableGetsNoVote checks that one operator of four cannot make the others accept a stake table
// that they have not read.
func TestLaneRootWithUnreadTableGetsNoVote(t *testing.T) {
	const liar = 3
	h := newRootFallback(t, types.ProtocolSuspension)
	h.answerTableRead(liar, types.Hash{0xba, 0xd})
	h.advanceL1(96)
	if root := h.runUntilRoot(); root == nil || !root.Header.NextTable.IsZero() {
		t.Fatalf("decided the root %v: %s", root, h.heights())
	}
	for _, r := range h.nodes[:liar] {
		if slices.ContainsFunc(votes(r), func(v types.Vote) bool {
			return v.Slot.Era == 1 && v.Slot.Lane == types.LaneOf(liar)
		}) {
			t.Errorf("node %d voted for a table that it could not read", r.index)
		}
	}
}

// TestSimulatorFindsHaltWhenLaneRootNeedsL1 makes the block that fixes a future stake table depend on Ethereum even in
// a fallback era, and expects random provider faults to halt the chain. It runs protocol 2, where a stall only counts
// as a violation if it lasts after all providers are back.
func TestSimulatorFindsHaltWhenLaneRootNeedsL1(t *testing.T) {
	operators, err := sim.NewOperators(1, 1, 1, 1)
	if err != nil {
		t.Fatal(err)
	}
	wantViolation(t, sim.Config{
		Operators:     operators,
		EpochBlocks:   16,
		Blocks:        40,
		Protocol:      types.ProtocolSuspension,
		DrawProviders: true,
		Honest:        hotshot.Broken(hotshot.LaneRootNeedsL1),
	}, 0, 100, "liveness")
}

// TestLaneRootForgedByHalfOfTheStakeGetsNoVote checks that operators with less than a quorum cannot install a stake
// table of their own. Proposing one is not slashable, so the usual bound of one third does not deter them.
func TestLaneRootForgedByHalfOfTheStakeGetsNoVote(t *testing.T) {
	honest, liars := []types.OperatorIndex{0, 1}, []types.OperatorIndex{2, 3}
	for name, c := range map[string]struct {
		protocol types.Protocol
		blocks   uint64
		readers  []types.OperatorIndex
	}{
		"protocol 3, providers offline": {types.ProtocolKeptTable, 0, nil},
		"protocol 3, state pruned":      {types.ProtocolKeptTable, 96, nil},
		"protocol 2, providers offline": {types.ProtocolSuspension, 32, nil},
		"protocol 2, state pruned":      {types.ProtocolSuspension, 96, nil},
		"protocol 2, slow archives":     {types.ProtocolSuspension, 96, honest},
	} {
		t.Run(name, func(t *testing.T) {
			h := newRootFallback(t, c.protocol, liars...)
			h.advanceL1(c.blocks)
			for _, i := range liars {
				h.answerTableRead(i, types.Hash{0xba, 0xd})
			}
			h.runLanes()
			h.timeOutAll()
			h.runUntilRoot(c.readers...)
			for _, i := range honest {
				if slices.ContainsFunc(votes(h.nodes[i]), func(v types.Vote) bool {
					return v.Slot.Era == 1 && v.Slot.Lane >= types.LaneOf(liars[0])
				}) {
					t.Errorf("node %d voted for the forged table", i)
				}
			}
		})
	}
}
