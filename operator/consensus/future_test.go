package consensus

import (
	"context"
	"testing"

	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/epochs/epochstest"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// The first node to enter an epoch sends messages before the others have entered it. They must process those messages
// afterward, even if they already knew the stake table, or the first view fails.
func TestIngressReplaysEarlyMessagesOfNextEpoch(t *testing.T) {
	w := epochstest.NewGenesis(t, 4)
	g := newTestIngress(w)
	listening, stop := context.WithCancel(t.Context())
	var detector errgroup.Group
	detector.Go(func() error { return g.doppelganger.Run(listening) })
	defer func() {
		stop()
		_ = detector.Wait() // The context was canceled.
	}()
	<-g.doppelganger.Cleared()
	for e := range types.Epoch(2) {
		vote := types.Vote{Slot: types.Slot{Epoch: e, View: 1}, Block: types.Hash{1},
			Justify: types.Rank{Epoch: e}}
		index, _ := w.Tables[e].Index(w.Members[1].Operator)
		frame := types.EncodeMessage(&types.VoteMsg{Signed: types.Signed[types.Vote]{Body: vote, Signer: index,
			Sig: w.Keys[1].Sign(w.Domain.Digest(vote))}})
		if err := g.receive(t.Context(), w.Members[1].Operator, p2p.ClassConsensus, frame); err != nil {
			t.Fatal(err)
		}
		<-g.inbox.inputs // The state machine is still in epoch 0, and would ignore the second message.
	}
	replay := g.replayFuture(1)
	if replay == nil {
		t.Fatal("nothing was kept")
	}
	if _, err := replay(t.Context()); err != nil {
		t.Fatal(err)
	}
	if n := len(g.inbox.inputs); n != 1 {
		t.Fatalf("%d messages are heard again, want 1", n)
	}
	if e := (<-g.inbox.inputs).Event.(hotshot.Voted).Claim.Value().Epoch(); e != 1 {
		t.Errorf("one of epoch %d", e)
	}
	if g.replayFuture(2) != nil {
		t.Error("it is kept for the next epoch, too")
	}
}
