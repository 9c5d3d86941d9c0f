package hotshot_test

import (
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
)

// One operator sees a censored transaction, or hears from no peer for a long time. It must not be the only one to give
// up on the leaders by signing an era timeout.
func TestComplaintOfOneOperatorLosesNoView(t *testing.T) {
	for name, trouble := range map[string]func(h *cluster){
		"a transaction that nobody else sees": func(h *cluster) {
			h.nowMs += h.cfg.TauMs / 2
			h.step(0, "", hotshot.WaitingTransactions{Transactions: []types.Hash{{1}}})
		},
		"nothing heard for 30 tau, now and then": func(h *cluster) {
			if h.nodes[0].height()%10 == 0 {
				for range 30 {
					h.fire(0, hotshot.TimerView)
				}
				h.deliveries = nil
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			h := newClusterOf(t, 4, types.MaxEpochBlocks, nil)
			h.silent = true
			h.startEpochs()
			h.run(2)
			for range 100 {
				trouble(h)
				h.run(h.nodes[1].height() + 1) // fails if the leader's view fails
			}
			if len(timeouts(h.nodes[0])) == 0 {
				t.Fatal("said nothing")
			}
			if len(eraTimeouts(h.nodes[0])) != 0 {
				t.Fatal("gave its era up, and nobody else does")
			}
			if got := h.nodes[1].decided[99].Block.Slot.View; got != 100 {
				t.Fatalf("height 100 has view %d", got)
			}
			if signed := len(votes(h.nodes[0])); signed < 100 {
				t.Fatalf("%d votes in 100 views", signed)
			}
		})
	}
}

// waitAlone runs until node 0 complains about a transaction that only it knows.
func (cl *cluster) waitAlone() {
	cl.step(0, "", hotshot.WaitingTransactions{Transactions: []types.Hash{{1}}})
	for len(timeouts(cl.nodes[0])) == 0 {
		cl.passTaus(1)
	}
}

// Node 0 votes, and the view then fails. The timeouts of the others are not about censorship.
func TestTimeoutsOfFailedViewAreNoComplaints(t *testing.T) {
	h := newRunningCluster(t, 4, 1000)
	h.waitAlone()
	h.answerBuild(h.leader().index, 3)
	h.deliver()
	h.deliveries = nil
	if r := h.nodes[0]; r.record.Voted != r.Rank().View {
		t.Fatalf("node 0 has not voted in %s", r.Rank())
	}
	h.timeOutAll()
	h.wantEra(0)
}

// After an outage, TCP delivers timeouts that the others sent long ago.
func TestLateTimeoutsAreNoComplaints(t *testing.T) {
	h := newRunningCluster(t, 4, 1000)
	h.waitAlone()
	h.deliverTimeout(1, 0, 1)
	h.deliverTimeout(2, 0, 1)
	h.wantEra(0)
}

// The views that node 0 has missed did not omit its pending transaction, as far as it can tell.
func TestMissedViewsDoNotCountAsCensorship(t *testing.T) {
	h := newRunningCluster(t, 16, 1000)
	h.step(0, "", hotshot.WaitingTransactions{Transactions: []types.Hash{{1}}})
	h.nodes[0].disconnected = true
	h.passTaus(33)
	h.nodes[0].disconnected = false
	before := len(votes(h.nodes[0]))
	h.passTaus(5)
	if len(votes(h.nodes[0])) == before {
		t.Fatalf("node 0 does not vote again: %s", h.heights())
	}
	for _, v := range votes(h.nodes[0])[before:] {
		if slices.ContainsFunc(timeouts(h.nodes[0]), func(o types.Timeout) bool { return o.View == v.Slot.View }) {
			t.Fatalf("node 0 complained in view %d", v.Slot.View)
		}
	}
}

// Bribed leaders could withhold the QC of each view in which a node has complained.
func TestComplaintIsRepeatedIfItsViewFails(t *testing.T) {
	h := newRunningCluster(t, 4, 1000)
	h.waitAlone()
	h.nowMs += h.cfg.TauMs
	for range 2 {
		h.answerBuild(h.leader().index, 3)
		h.deliver()
		h.deliveries = nil
		if r := h.nodes[0].record; r.Voted != h.nodes[0].Rank().View || r.TimedOut != r.Voted {
			t.Fatalf("node 0 voted in view %d, and last complained in view %d", r.Voted, r.TimedOut)
		}
		h.timeOutAll()
	}
}

// A faulty operator replays an old timeout of operator 1, to hide that operator's complaint.
func TestReplayedTimeoutDoesNotEraseComplaint(t *testing.T) {
	h := newRunningCluster(t, 4, 1000)
	h.waitAlone()
	good := h.nodes[0].record.HighQC.Slot.View
	h.deliverTimeout(1, 0, good)
	h.receive(3, 0, h.timeoutOf(1, 0, 1))
	h.deliverTimeout(2, 0, good)
	if got := h.nodes[0].hasTimedOut; len(got) != 1 || got[0].Cause != hotshot.LeftOut {
		t.Fatalf("node 0 has not timed out the era for censorship: %v", got)
	}
}
