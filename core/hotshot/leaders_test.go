package hotshot_test

import (
	"testing"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// newSuspendingCluster returns a cluster whose protocol suspends leaders.
func newSuspendingCluster(t testing.TB, n int) *cluster {
	t.Helper()
	h := newCluster(t, n)
	h.silent = true
	h.startEpochs()
	return h
}

// runLater is like run, and advances the clock by ms before each block.
func (cl *cluster) runLater(to types.Height, ms uint64) {
	cl.t.Helper()
	for at := cl.nodes[0].height() + 1; at <= to; at++ {
		cl.nowMs += ms
		cl.run(at)
	}
}

// turn lets the leader of the highest view propose. If that leader is offline, the previous leader broadcasts its
// certificate, or the view is lost.
func (cl *cluster) turn() (lost bool) {
	cl.t.Helper()
	l := cl.leader()
	fresh := l.build != nil && l.build.Slot.Rank() == l.Rank()
	if fresh && l.record.Proposed != nil {
		fresh = l.record.Proposed.Slot != l.build.Slot
	}
	switch {
	case !l.disconnected && fresh:
		cl.answerBuild(l.index, 3)
	case !l.disconnected && l.timers[hotshot.TimerCert].Slot.Rank() == l.Rank():
		cl.fire(l.index, hotshot.TimerCert)
	default:
		cl.timeOutAll()
		lost = true
	}
	cl.deliverAll()
	cl.answerFetches()
	return lost
}

// An offline leader costs one view. After that, the chain skips it until a block includes one of its votes.
func TestOfflineLeaderCostsOneView(t *testing.T) {
	h := newSuspendingCluster(t, 4)
	h.run(5)
	h.nodes[3].disconnected = true
	lost := 0
	for h.nodes[0].height() < 40 {
		h.nowMs += 100
		if h.turn() {
			lost++
		}
	}
	if lost != 1 {
		t.Fatalf("%d views lost by one dead operator", lost)
	}
	h.nodes[3].disconnected = false
	h.nowMs += 10_000
	from := h.nodes[0].height()
	h.runLater(from+40, 100)
	led, shown := 0, 0
	for _, d := range h.nodes[0].decided[from:] {
		if d.Block.Header.Proposer == 3 {
			led++
		}
		if d.Block.Alive != nil {
			shown++
		}
	}
	if led < 8 || shown != 1 {
		t.Fatalf("led %d of 40 blocks after its return, which %d headers name", led, shown)
	}
	h.wantAgreement()
}

func TestWrongLeaderOrEarlyReinstatementGetsNoVote(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*types.Block)
		want   verify.Reason
	}{
		"its leader":        {func(*types.Block) {}, ""},
		"another proposer":  {func(b *types.Block) { b.Header.Proposer = 2 }, verify.WrongLeader},
		"nobody to be back": {func(b *types.Block) { reinstate(b, 0) }, verify.HeaderFields},
	} {
		t.Run(name, func(t *testing.T) {
			h := newSuspendingCluster(t, 4)
			h.run(2)
			h.deliverAll()
			l := h.leader()
			h.answerBuild(l.index, 3)
			var p *types.ProposalMsg
			for _, d := range h.deliveries {
				if m, ok := d.msg.(*types.ProposalMsg); ok {
					p = m
				}
			}
			h.deliveries = nil
			b, err := types.DecodeBlock(types.EncodeBlock(p.Block))
			if err != nil {
				t.Fatal(err)
			}
			c.change(b)
			to := h.nodes[(l.index+2)%4]
			to.reasons = nil
			voted := len(votes(to))
			h.receive(l.index, to.index, &types.ProposalMsg{Block: b, Sig: p.Sig})
			if c.want == "" && (len(votes(to)) != voted+1 || len(to.reasons) > 0) {
				t.Fatalf("no vote: %v", to.reasons)
			}
			if c.want != "" && (len(votes(to)) != voted || len(to.reasons) != 1 || to.reasons[0] != c.want) {
				t.Fatalf("refused for %v, want %s", to.reasons, c.want)
			}
		})
	}
}

func reinstate(b *types.Block, i types.OperatorIndex) {
	b.Header.Reinstate(i)
	b.Alive = &types.Signed[types.Vote]{Body: types.Vote{Slot: types.Slot{View: 1}}, Signer: i, Sig: types.Signature{1}}
}

func TestSuspensionsSurviveRestart(t *testing.T) {
	h := newSuspendingCluster(t, 4)
	h.run(5)
	h.nodes[3].disconnected = true
	for h.nodes[0].height() < 12 {
		h.turn()
	}
	for i := range types.OperatorIndex(3) {
		h.restart(i)
		h.step(i, "", hotshot.Start{})
		h.finalized(i, 100, 120)
	}
	h.deliverAll()
	h.answerFetches()
	h.run(30) // fails if a view is lost
	h.wantAgreement()
}
