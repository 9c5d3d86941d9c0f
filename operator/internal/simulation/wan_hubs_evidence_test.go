package simulation

import (
	"slices"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/operator/consensus"
	"github.com/espresso-avs/espresso/operator/internal/inspect"
	"github.com/espresso-avs/espresso/slashing/evidence"
)

// The evidence starts at a leaf without a socket, and must arrive before any node dials scouts or new hubs.
func TestWideAreaEvidenceSpreadsWhileAllHubsAreOffline(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	runWAN(t, "n=16,hubs=1,closed=4,epoch=1000", func(t *testing.T, w *wan) {
		const author = 15
		time.Sleep(3 * time.Second)
		hubs := w.nodes[author].Tables.Hubs(0).All()
		for _, i := range hubs {
			w.stop(int(i))
		}
		time.Sleep(time.Second)
		var votes [2]evidence.SignedStatement
		for k := range votes {
			v := types.Vote{Slot: types.Slot{View: 1}, Block: types.Hash{byte(k)}}
			votes[k] = evidence.SignedStatement{Statement: v, Signers: types.NewBitmap(hubs[0]),
				Sig: w.keys[hubs[0]].Sign(w.start.Domain.Digest(v))}
		}
		e, err := evidence.New(w.start.Domain, evidence.TwoVotes, hubs[0], votes[0], votes[1])
		w.must(err)
		w.must(w.nodes[author].Network.Publish(t.Context(), consensus.TopicEvidence, e.Encode()))
		time.Sleep(3 * time.Second)
		lacksIt := func(n *inspect.Node) bool { return n != nil && len(n.Evidence.Cases()) == 0 }
		if i := slices.IndexFunc(w.nodes[:author], lacksIt); i >= 0 {
			t.Errorf("node %d lacks the evidence", i)
		}
	})
}
