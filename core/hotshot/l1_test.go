package hotshot_test

import (
	"testing"

	"github.com/espresso-avs/espresso/core/types"
)

// Ethereum becomes unreachable when some nodes have seen one more finalized block than the others.
func TestEthereumOutageDoesNotStallFallbackEra(t *testing.T) {
	for ahead := range types.OperatorIndex(5) {
		h := newFallbackCluster(t, 4)
		for i := range ahead {
			h.finalized(i, 121, 121)
		}
		h.nowMs += 3_600_000
		h.runLanes()
		for i := range h.nodes {
			if got := h.nodes[i].Rank().Era; got != 2 {
				t.Fatalf("%d of 4 saw one L1 block more: node %d is in era %d", ahead, i, got)
			}
		}
	}
}

// A leader whose L1 block too few voters have seen uses the parent's L1 block next time.
func TestEthereumOutageCostsEachLeaderOneView(t *testing.T) {
	h := newEpochCluster(t, 4, nil)
	h.run(3)
	h.finalized(0, 121, 121)
	h.finalized(1, 121, 121)
	h.nowMs += 3_600_000
	failed := 0
	for h.nodes[0].height() < epochBlocks-6 { // stop before the block that fixes a future stake table
		before := h.leader().Rank()
		h.answerBuild(h.leader().index, 3)
		h.deliverAll()
		if h.leader().Rank() == before {
			failed++
			h.timeOutAll()
			h.deliverAll()
		}
		if failed > 2 {
			t.Fatalf("%d views failed: %s", failed, h.heights())
		}
	}
	if failed != 2 {
		t.Fatalf("%d views failed, want one of each leader that is ahead", failed)
	}
	for i := range h.nodes { // Ethereum is reachable again
		h.finalized(types.OperatorIndex(i), 121, 153)
	}
	h.nowMs += h.cfg.L1DelayMs
	h.run(epochBlocks - 1)
	if got := h.nodes[0].decided[len(h.nodes[0].decided)-1].Block.Header.L1.Number; got != 153 {
		t.Fatalf("the chain names L1 block %d", got)
	}
}

func TestStaleL1BlockGetsNoVote(t *testing.T) {
	for name, c := range map[string]struct {
		ahead, seenMs uint64
		certified     bool
	}{
		"within the lag":          {64, 3_600_000, true},
		"finality has just leapt": {100, 59_999, true},
		"beyond the lag":          {65, 60_000, false},
	} {
		h := newEpochCluster(t, 4, nil)
		h.run(3)
		leader := h.leader()
		for _, voter := range h.nodes {
			if voter != leader {
				h.finalized(voter.index, 121, 120+c.ahead)
			}
		}
		h.nowMs += c.seenMs
		before := leader.Rank()
		h.answerBuild(leader.index, 3)
		h.deliverAll()
		if got := h.leader().Rank() != before; got != c.certified {
			t.Errorf("%s: certified is %t", name, got)
		}
	}
}

// Half of the operators lost their Ethereum endpoints long ago.
func TestStaleL1BlockIsAcceptedAfterOwnProposalFailed(t *testing.T) {
	h := newClusterOf(t, 4, 600, nil)
	h.silent = true
	h.startEpochs()
	h.run(3)
	h.finalized(0, 121, 250)
	h.finalized(1, 121, 250)
	h.nowMs += 3_600_000
	for failed := 0; h.nodes[0].height() < 40; {
		before := h.leader().Rank()
		h.answerBuild(h.leader().index, 3)
		h.deliverAll()
		if h.leader().Rank() == before {
			if failed++; failed > 8 {
				t.Fatalf("%d views failed: %s", failed, h.heights())
			}
			h.timeOutAll()
		}
		if !h.nodes[0].Rank().Era.Steady() {
			h.runLanes()
		}
	}
	if got := h.nodes[0].Rank(); got.Era > 2 || got.View < 3 {
		t.Fatalf("the chain is at %s: it lives on fallback eras", got)
	}
}
