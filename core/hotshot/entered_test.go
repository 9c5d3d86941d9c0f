package hotshot_test

import (
	"testing"
)

// Operators forward transactions to the leaders in EnteredView. The list must omit the leaders of the closing blocks
// after an epoch's last block, which are always empty, and must mark a leader that waits for transactions. Otherwise
// the transactions go to the following leader, and both leaders wait.
func TestEnteredViewListsOnlyLeadersThatCanIncludeTransactions(t *testing.T) {
	h := newEpochCluster(t, 4, nil)
	h.deliverAll()
	for i := range uint64(2 * epochBlocks) {
		l := h.leader()
		at := l.entered[len(l.entered)-1]
		if at.Rank != l.Rank() {
			t.Fatalf("in %s, entered %s", l.Rank(), at.Rank)
		}
		if b := l.build; b != nil && b.Slot.Rank() == at.Rank {
			if at.Leaders[0] != l.index || at.Patient == b.Urgent {
				t.Fatalf("%+v, and the leader %d asks with %+v", at, l.index, b)
			}
			h.answerBuild(l.index, i%5/4) // every fifth block has transactions
		}
		h.deliverAll()
	}
	for _, e := range h.nodes[0].entered {
		if r := e.Rank; len(e.Leaders) != int(min(9, max(epochBlocks+1, r.View)-r.View)) {
			t.Errorf("%d leaders from %s on", len(e.Leaders), r)
		}
	}
	if at := h.nodes[0].Rank(); at.Epoch == 0 {
		t.Fatalf("in %s", at)
	}
}
