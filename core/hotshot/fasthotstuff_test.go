package hotshot_test

import (
	"testing"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
)

// scriptedLeaders is a committee whose first leaders are given.
type scriptedLeaders struct {
	roundRobin
	leaders []types.OperatorIndex // by view
}

func (l scriptedLeaders) Leader(s types.Slot) types.OperatorIndex {
	if s.Lane == 0 && s.View < types.View(len(l.leaders)) {
		return l.leaders[s.View]
	}
	return l.roundRobin.Leader(s)
}

// fastHotStuff runs the schedule with which the Twins paper broke Fast-HotStuff: four honest nodes, eleven views, and
// one node disconnected in most of them. Two branches, b4 and b6, grow from b3. Each gets a certified child several
// views later.
//
//	b3 ─ b4 ─────── b8      only node 1 knows QC(b4) and QC(b8), and is then disconnected
//	  └───── b6 ─────── b9  the other nodes continue from here
//
// Fast-HotStuff commits both b4 and b6. This protocol commits neither, because it requires consecutive views (Rule R6).
// The original schedule has one more failed view, which would trigger an era timeout here (Rule R7).
func fastHotStuff(h *cluster) {
	const nobody = 4
	leaders := []types.OperatorIndex{0, 0, 0, 0, 0, 1, 0, 2, 1, 2, 2, 2}
	absent := []types.OperatorIndex{0, nobody, nobody, nobody, nobody, 1, 1, 2, 2, 1, 1, 1}
	tables := h.newTableSet()
	tables.known[0] = scriptedLeaders{roundRobin{h.table(0)}, leaders}
	h.verifier = h.newVerifier(tables)
	for i := range types.OperatorIndex(4) {
		h.nodes[i] = h.open(i, hotshot.DiskState{Record: hotshot.NewRecord(h.genesis.Hash())}, tables)
	}
	h.start()
	for v := types.View(1); int(v) < len(leaders); v++ {
		for i := range h.nodes {
			h.nodes[i].disconnected = types.OperatorIndex(i) == absent[v]
		}
		leader := h.nodes[leaders[v]]
		for tries := 0; !leader.disconnected && leader.Rank().View < v && tries < 8; tries++ {
			h.timeOutAll()
		}
		if leader.Rank().View != v {
			h.t.Fatalf("the leader of view %d is in %s", v, leader.Rank())
		}
		h.answerBuild(leader.index, uint64(v))
		h.deliverAll()
		if v == 8 {
			h.cutOff(1)
			h.fire(1, hotshot.TimerCert) // the next leader did not receive the votes
		}
	}
	h.wantAgreement()
	for i := range h.nodes {
		h.nodes[i].disconnected = false
	}
	for range 4 {
		h.timeOutAll()
	}
	h.runViews(3, 1)
	h.wantAgreement()
	if got := h.nodes[0].decided; len(got) < 6 || got[3].Block.Slot.View != 6 {
		h.t.Fatalf("%d blocks decided, the fourth is not that of view 6", len(got))
	}
}

// timeOutAll fires the view timers of all connected nodes.
func (cl *cluster) timeOutAll() {
	for i := range cl.nodes {
		if !cl.nodes[i].disconnected {
			cl.fire(types.OperatorIndex(i), hotshot.TimerView)
		}
	}
	cl.deliverAll()
	for i := range cl.nodes {
		cl.answerBlockFetches(types.OperatorIndex(i))
	}
	cl.deliverAll()
}

// The schedule that broke Fast-HotStuff (see fastHotStuff) must not fork this chain. It must cause a fork if the commit
// rule stops requiring consecutive views.
func TestCommitRuleSurvivesFastHotStuffAttack(t *testing.T) {
	if why := brokenBy(t, nil, fastHotStuff); why != "" {
		t.Fatalf("under the rules: %s", why)
	}
	if why := brokenBy(t, hotshot.GapCommit, fastHotStuff); why != "fork at height 4" {
		t.Fatalf("with commits across gaps: %q", why)
	}
}
