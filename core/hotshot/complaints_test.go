package hotshot_test

import (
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
