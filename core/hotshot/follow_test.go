package hotshot_test

import (
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
)

func newRunningCluster(t *testing.T, n int, epochBlocks uint64) *cluster {
	t.Helper()
	h := newClusterOf(t, n, epochBlocks, nil)
	h.silent = true
	h.startEpochs()
	h.run(2)
	return h
}

// passTaus lets view timeouts pass. In each of them, a leader proposes, a view fails or a fallback era completes.
func (cl *cluster) passTaus(n int) {
	for range n {
		cl.nowMs += cl.cfg.TauMs
		switch l := cl.leader(); {
		case !l.Rank().Era.Steady():
			cl.runLanes()
		case l.record.EraTimedOut || l.build == nil || l.build.Slot.Rank() != l.Rank() ||
			l.record.Proposed != nil && l.record.Proposed.Slot == l.build.Slot:
			cl.timeOutAll()
		default:
			cl.answerBuild(l.index, 3)
		}
		cl.deliverAll()
		cl.answerFetches()
	}
}

// timeoutOf returns a timeout of an operator for the era that the node to is in. It reports the epoch's opening
// certificate as its high QC.
func (cl *cluster) timeoutOf(signer, to types.OperatorIndex, v types.View) *types.TimeoutMsg {
	r := cl.nodes[to].record
	m := &types.TimeoutMsg{Cert: types.HandOverQC(0, cl.genesis.Hash())}
	if r.HandOver != nil {
		m.Cert, m.HandOver = r.HandOver.Cert(), &r.HandOver.HandOver
	}
	m.Signer, m.Body = signer, types.Timeout{Epoch: r.Epoch, Era: r.Era, View: v, High: m.Cert.Rank()}
	if lanes, _ := r.Elected.Before(r.Era); len(lanes) > 0 {
		m.Body.Elected = lanes.Root()
	}
	return m
}

// idleAlone makes node 0 count view timeouts with the support of the others, and loses all of its messages.
func (cl *cluster) idleAlone(ticks int) {
	for other := range types.OperatorIndex(len(cl.nodes) - 1) {
		cl.receive(other+1, 0, cl.timeoutOf(other+1, 0, 1))
	}
	for range ticks {
		cl.fire(0, hotshot.TimerView)
	}
	cl.deliveries = nil
}

// wantEra fails unless all nodes are in the given era, and none of them has timed it out.
func (cl *cluster) wantEra(era types.Era) {
	cl.t.Helper()
	for i, r := range cl.nodes {
		if r.Rank().Era != era || r.record.EraTimedOut {
			cl.t.Fatalf("node %d is in %s, timed out: %t; want era %d", i, r.Rank(), r.record.EraTimedOut, era)
		}
	}
}

// The first broadcast of the era timeout is lost, and no view fails for a while, so the view timer cannot resend it.
func TestOperatorThatTimesOutEraAloneVotesAgain(t *testing.T) {
	h := newRunningCluster(t, 16, 1000)
	h.idleAlone(20)
	if !h.nodes[0].record.EraTimedOut {
		t.Fatal("node 0 has not timed out the era")
	}
	h.passTaus(10)
	if h.nodes[1].Rank().Era != 0 || h.nodes[1].record.EraTimedOut {
		t.Fatal("node 0 was followed before the wait had passed")
	}
	h.passTaus(3)
	h.wantEra(2)
	before := len(votes(h.nodes[0]))
	if h.passTaus(2); len(votes(h.nodes[0])) != before+2 {
		t.Fatal("node 0 does not vote again")
	}
	if !slices.ContainsFunc(h.nodes, func(r *replica) bool { return r.hasTimedOut[0].Cause == hotshot.Followed }) {
		t.Fatal("no node reported that it followed")
	}
	h.wantAgreement()
}

// The others follow an operator only once per epoch, so it lets them go first afterward. After a restart, it cannot
// know whether they have followed it.
func TestFollowedOperatorWaitsTwiceAsLong(t *testing.T) {
	for _, restart := range []bool{false, true} {
		h := newRunningCluster(t, 4, 1000)
		h.idleAlone(20)
		h.passTaus(16)
		h.wantEra(2)
		if restart {
			h.restart(0)
			h.step(0, "", hotshot.Start{})
		}
		h.idleAlone(39)
		h.wantEra(2)
		if h.idleAlone(1); !h.nodes[0].record.EraTimedOut {
			t.Fatalf("restart %t: node 0 has not timed out the era after 40 view timeouts", restart)
		}
	}
}

// Operator 3 keeps sending an era timeout, to all others or only to one of them.
func TestFaultyOperatorCausesOneFallbackEraPerEpoch(t *testing.T) {
	for name, targets := range map[string][]types.OperatorIndex{"all": {0, 1, 2}, "one": {1}} {
		t.Run(name, func(t *testing.T) {
			const blocks = 70
			h := newRunningCluster(t, 4, blocks)
			for epoch := range types.Epoch(2) {
				for h.nodes[0].height() < types.Height(epoch+1)*blocks-3 {
					h.abuse(3, targets)
				}
				h.wantEra(2)
				h.passTaus(8)
			}
		})
	}
}

// abuse sends an era timeout of a faulty operator, and lets one view timeout pass.
func (cl *cluster) abuse(faulty types.OperatorIndex, targets []types.OperatorIndex) {
	for _, to := range targets {
		if cl.nodes[to].Rank().Era.Steady() {
			cl.receive(faulty, to, cl.timeoutOf(faulty, to, types.ViewEra))
		}
	}
	cl.passTaus(1)
}

// A node that has restarted does not know that the others have followed an operator in this epoch. If it signed an era
// timeout without them, faulty operators could silence it.
func TestNodeDoesNotFollowWithoutQuorum(t *testing.T) {
	h := newRunningCluster(t, 7, 1000)
	for range 16 {
		h.abuse(6, []types.OperatorIndex{0, 1, 2, 3, 4, 5})
	}
	h.wantEra(2)
	h.restart(0)
	h.step(0, "", hotshot.Start{})
	for range 40 {
		h.abuse(6, []types.OperatorIndex{0})
	}
	h.wantEra(2)
}

// Once more than a third of the stake has forwarded a timeout, some operator may sign. All others must then follow,
// even if they have followed the same operator before.
func TestForwardedEraTimeoutIsFollowedByAll(t *testing.T) {
	h := newRunningCluster(t, 7, 1000)
	for range 16 {
		h.abuse(6, []types.OperatorIndex{0, 1, 2, 3, 4, 5})
	}
	for _, i := range []types.OperatorIndex{0, 1} {
		h.restart(i)
		h.step(i, "", hotshot.Start{})
	}
	for range 16 {
		h.abuse(6, []types.OperatorIndex{0, 1})
	}
	h.wantEra(4)
}

// forwards returns the queued era timeouts that do not come from their signers.
func (cl *cluster) forwards() (found []*types.TimeoutMsg) {
	for _, d := range cl.deliveries {
		if t, ok := d.msg.(*types.TimeoutMsg); ok && t.Body.View == types.ViewEra && t.Signer != d.from {
			found = append(found, t)
		}
	}
	return found
}

// In an ordinary change of era, operators 5 and 6 forward an honest timeout. If the others repeated each such timeout,
// that would cost n³ messages, double everyone's limits, and leave no operator with its turn.
func TestFaultyForwardersDoNotUseUpAnHonestTurn(t *testing.T) {
	h := newRunningCluster(t, 7, 1000)
	h.idleAlone(20)
	h.fire(0, hotshot.TimerView)
	honest := h.deliveries[0].msg
	for to := range types.OperatorIndex(5) {
		h.receive(5, to, honest)
		h.receive(6, to, honest)
	}
	if n := len(h.forwards()); n > 0 {
		t.Errorf("honest nodes forwarded %d messages", n)
	}
	for to := range types.OperatorIndex(5) {
		h.receive(5, to, h.timeoutOf(5, to, types.ViewEra))
		h.receive(6, to, h.timeoutOf(6, to, types.ViewEra))
	}
	h.passTaus(4)
	h.wantEra(2)
	if h.idleAlone(20); !h.nodes[0].record.EraTimedOut {
		t.Error("node 0 has doubled its limits")
		h.idleAlone(20)
	}
	h.passTaus(16)
	h.wantEra(4)
}

// Nodes 1 and 2 have restarted, and forward the second timeout of node 0. Two faulty forwarders could then make one
// node sign, so the others must forward it too.
func TestSignerCountsAsASenderAfterTheWait(t *testing.T) {
	h := newRunningCluster(t, 7, 1000)
	h.idleAlone(20)
	h.passTaus(16)
	h.wantEra(2)
	for _, i := range []types.OperatorIndex{1, 2} {
		h.restart(i)
		h.step(i, "", hotshot.Start{})
	}
	h.idleAlone(40)
	h.passTaus(18)
	h.wantEra(4)
}

// The signature does not cover the attachments. A faulty operator could add one that only some nodes can verify, such
// as a TC of an old epoch, and the others would then drop the forwarded timeout.
func TestEraTimeoutIsForwardedWithoutAttachments(t *testing.T) {
	h := newRunningCluster(t, 4, 1000)
	for range 3 { // A TC is only persisted with the next signature.
		h.timeOutAll()
	}
	m := h.timeoutOf(3, 0, types.ViewEra)
	if m.LastTC = h.nodes[0].record.HighTC; m.LastTC == nil {
		t.Fatal("node 0 has no TC")
	}
	h.receive(3, 0, m)
	h.nowMs += 10 * h.cfg.TauMs
	h.fire(0, hotshot.TimerView)
	if sent := h.forwards(); len(sent) != 3 || sent[0].LastTC != nil {
		t.Fatalf("want 3 forwards without a TC, got %+v", sent)
	}
}
